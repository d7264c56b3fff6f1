package io.flowcut.activities.classes;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.TextFile;
import io.flowcut.activities.base.storage.TextFile.Row;
import io.flowcut.activities.classes.ClassDefinitions.Definition;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.config.ClassesConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.ToIntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/**
 * A file of classes: FlowCut's own YAML with phrases, or the list of another tool (YOLO, Darknet, COCO, CVAT, a spreadsheet). YAML and JSON
 * are read as a tree of text, so that {@code no} and {@code 1.10} stay what the user wrote.
 */
public final class ClassFile {
    private static final Logger LOG = LoggerFactory.getLogger(ClassFile.class);

    private static final String EXPECTED = "expected classes with their phrases, such as \"car: [car, van]\"";
    private static final String NUMBER = "\\d{1,9}";
    private static final Pattern NUMBERED_LINE = Pattern.compile("(" + NUMBER + ")(?:\\s*[:,;]\\s*|\\s+)(.+)");

    /** Keys under which other tools keep their classes. */
    private static final List<String> LISTS = List.of("names", "categories", "classes", "id2label", "labels");

    /** Keys of YOLO's data.yaml that are no likely classes, as "train" is. */
    private static final Set<String> YOLO = Set.of("nc", "val", "kpt_shape", "roboflow");

    private static final List<String> NAME_COLUMNS = List.of(
            "name",
            "classname",
            "categoryname",
            "labelname",
            "displayname",
            "class",
            "category",
            "label",
            "names",
            "classes",
            "labels");
    private static final List<String> NUMBER_COLUMNS =
            List.of("id", "index", "classid", "categoryid", "labelid", "number");

    private final String file;
    private final String ending;

    /** All names by their numbers, where the file gives some or reserves some. */
    private final SortedMap<Integer, String> byNumber = new TreeMap<>();

    private ClassFile(String file) {
        this.file = file;
        ending = file.substring(file.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
    }

    /** The names that the numbers in a dataset's labels stand for; "object" may be among them. */
    public static List<String> names(FileSystem files, String file) {
        return Definition.names(unchecked(files, file));
    }

    /** The names of the classes by the numbers that the file gives them, or else by their places from 0. */
    public static SortedMap<Integer, String> byNumber(String file, byte[] content) {
        ClassFile parser = new ClassFile(file);
        try {
            List<String> names = Definition.names(parser.parse(new ByteArrayInputStream(content)));
            parser.byNumber.values().retainAll(names);
            if (parser.byNumber.size() != names.size()) {
                parser.number(names);
            }
            return parser.byNumber;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void number(List<String> names) {
        byNumber.clear();
        names.forEach(name -> byNumber.put(byNumber.size(), name));
    }

    private static List<Definition> unchecked(FileSystem files, String file) {
        try (InputStream in = files.open(require(files, file)).orElseThrow(() -> missing(file))) {
            return new ClassFile(file).parse(in);
        } catch (IOException e) {
            throw new FlowCutException(ErrorType.BAD_INPUT, file + ": cannot be read: " + e.getMessage(), e);
        }
    }

    /**
     * The classes of a list such as {@code person,car}, or of the file that it names: in the order of their numbers, or else of the file.
     *
     * @throws FlowCutException of type BadInput when the file cannot be read, of type Config with what is wrong in it
     */
    public static List<Definition> of(FileSystem files, String names) {
        return isFile(names) ? checked(names, unchecked(files, names)) : Definition.all(ClassNames.split(names));
    }

    /** The classes as the names of a network's outputs, of which several may have one name, such as "N/A" for the gaps in COCO's numbers. */
    public static List<String> numbered(FileSystem files, String names) {
        List<String> all = isFile(names) ? names(files, names) : ClassNames.split(names);
        Set<String> distinct = new LinkedHashSet<>(all);
        distinct.remove(ClassNames.NONE);
        ClassNames.check(List.copyOf(distinct), names);
        return all;
    }

    private static boolean isFile(String names) {
        return ClassesConfig.isFile(names) || new File(names).isFile();
    }

    /** @throws FlowCutException of type BadInput when there is no such file */
    public static Location require(FileSystem files, String file) {
        Location place = Location.of(file);
        if (!files.isFile(place)) {
            throw missing(file);
        }
        return place;
    }

    private static FlowCutException missing(String file) {
        return FlowCutException.badInput(file, "no such file of classes");
    }

    public static List<Definition> parse(String file, InputStream content) throws IOException {
        return checked(file, new ClassFile(file).parse(content));
    }

    private List<Definition> parse(InputStream in) throws IOException {
        List<Definition> classes = switch (ending) {
            case "json" -> tree(json(in));
            case "yaml", "yml" -> tree(text(in));
            case "csv", "tsv" -> plain(table(TextFile.rows(file, text(in))));
            case "jsonl", "xml", "xls", "xlsx", "ods", "pbtxt", "toml", "data" ->
                throw refused("classes are read from YAML, JSON, CSV, or text with a name on each line");
            default -> {
                String text = text(in);
                yield text.matches("(?s)\\s*[\\[{].*") ? tree(text) : plain(lines(text));
            }
        };
        if (classes.isEmpty()) {
            throw refused(ending.matches("ya?ml") ? EXPECTED : "no classes in this file");
        }
        return classes;
    }

    private static List<Definition> checked(String file, List<Definition> all) {
        // FlowCut's own exports end with the name for tracks without a class, which comes last again by itself.
        boolean unnamed = all.size() > 1 && all.getLast().name().equals(ClassNames.NONE);
        List<Definition> classes = unnamed ? all.subList(0, all.size() - 1) : all;
        ClassNames.check(Definition.names(classes), file);
        return classes;
    }

    private String text(InputStream in) throws IOException {
        return TextFile.text(file, in.readAllBytes());
    }

    /** A file of annotations may be larger than the heap. */
    @JsonIgnoreProperties({"images", "videos", "annotations"})
    private static final class WithoutAnnotations extends LinkedHashMap<String, Object> {}

    /** The content of a JSON file without its annotations, on one line, which is YAML as well. */
    private String json(InputStream in) throws IOException {
        try (JsonParser parser = Json.COMPACT.createParser(in)) {
            Class<?> type = parser.nextToken() == JsonToken.START_OBJECT ? WithoutAnnotations.class : Object.class;
            return Json.text(Json.COMPACT.readValue(parser, type));
        } catch (JsonProcessingException e) {
            throw refused(
                    "not JSON: " + e.getOriginalMessage().lines().findFirst().orElse(""));
        }
    }

    private List<Definition> tree(String yaml) {
        Node root;
        try {
            root = new Yaml().compose(new StringReader(yaml));
        } catch (MarkedYAMLException e) {
            throw refused("not YAML: line " + (e.getProblemMark().getLine() + 1) + ": " + e.getProblem());
        } catch (YAMLException e) {
            throw refused("not YAML: " + e.getMessage());
        }
        if (!(root instanceof MappingNode mapping)) {
            return root instanceof SequenceNode ? Definition.all(names(root)) : List.of();
        }
        Map<String, Node> members = members(mapping);
        boolean yolo = members.keySet().stream().anyMatch(YOLO::contains);
        boolean json = !ending.matches("ya?ml");
        boolean foreign = yolo || json || members.size() == 1;
        for (String key : LISTS) {
            // In a file of phrases, such a key may be a class among others.
            boolean sure = foreign || (key.equals("names") && members.get("train") instanceof ScalarNode);
            if (members.get(key) instanceof MappingNode
                    || (members.get(key) instanceof SequenceNode list
                            && (sure || list.getValue().stream().anyMatch(MappingNode.class::isInstance)))) {
                return Definition.all(names(members.get(key)));
            }
        }
        if (members.containsKey("nc") || (members.containsKey("train") && members.containsKey("val"))) {
            throw refused("a dataset file without classes; expected a list under \"names\"");
        }
        boolean numberKeys = !members.isEmpty() && members.keySet().stream().allMatch(key -> key.matches(NUMBER));
        if (json && (numberKeys || members.values().stream().allMatch(ClassFile::isNumber))) {
            return Definition.all(names(root));
        }
        if (numberKeys) {
            LOG.warn(
                    "{}: the numbers are the names of the classes; put \"names:\" above them if they only number them",
                    file);
        }
        return mapping.getValue().stream()
                .map(entry -> withPhrases(text(entry.getKeyNode()), entry.getValueNode()))
                .toList();
    }

    private Definition withPhrases(String name, Node given) {
        List<Node> nodes = given instanceof SequenceNode list ? list.getValue() : List.of(given);
        List<String> phrases = nodes.stream()
                .map(this::text)
                .filter(phrase -> !phrase.isEmpty())
                .toList();
        return phrases.isEmpty() ? Definition.of(name) : new Definition(name, phrases);
    }

    /** Of a list of names or of objects with a name, or of a map between numbers and names. */
    private List<String> names(Node node) {
        if (node instanceof MappingNode map) {
            Function<NodeTuple, String> key = entry -> text(entry.getKeyNode());
            Function<NodeTuple, String> value = entry -> text(entry.getValueNode());
            return map.getValue().stream().allMatch(entry -> isNumber(entry.getKeyNode()))
                    ? inOrder(map.getValue(), key, value)
                    : inOrder(map.getValue(), value, key);
        }
        return inOrder(
                node instanceof SequenceNode list ? list.getValue() : List.of(),
                entry -> member(entry, "id").orElse(""),
                entry -> member(entry, "name").orElseGet(() -> text(entry)));
    }

    private Optional<String> member(Node node, String key) {
        return node instanceof MappingNode map
                ? Optional.ofNullable(members(map).get(key)).map(this::text)
                : Optional.empty();
    }

    private Map<String, Node> members(MappingNode mapping) {
        Map<String, Node> members = new LinkedHashMap<>();
        mapping.getValue().forEach(entry -> members.put(text(entry.getKeyNode()), entry.getValueNode()));
        return members;
    }

    private static boolean isNumber(Node node) {
        return node instanceof ScalarNode scalar && scalar.getValue().matches(NUMBER);
    }

    private String text(Node node) {
        if (node instanceof ScalarNode scalar) {
            return scalar.getValue().strip();
        }
        throw refused("line " + (node.getStartMark().getLine() + 1) + ": " + EXPECTED);
    }

    /** A name on each line, perhaps after its number or before its colour, as in CVAT's labelmap.txt; or all on one line. */
    private List<String> lines(String text) {
        List<String> lines = text.lines()
                .map(line -> line.replaceAll("^\\h+|(:\\d+,\\d+,\\d+:.*|\\h+)$", ""))
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();
        List<Matcher> numbered = lines.stream()
                .map(NUMBERED_LINE::matcher)
                .filter(Matcher::matches)
                .toList();
        if (numbered.size() == lines.size()) {
            return inOrder(numbered, line -> line.group(1), line -> line.group(2));
        }
        return lines.size() == 1 || lines.stream().allMatch(line -> line.contains("\t") || line.startsWith("\""))
                ? table(TextFile.rows(file, String.join("\n", lines)))
                : lines;
    }

    /** A column of names, perhaps with a heading and a column of numbers; or one row of names. */
    private List<String> table(List<Row> all) {
        if (all.size() < 2) {
            List<String> cells = all.isEmpty() ? List.of() : filled(all.get(0));
            boolean numbered = cells.size() == 2
                    && cells.get(0).matches("[01]")
                    && !cells.get(1).matches(NUMBER);
            return numbered ? cells.subList(1, 2) : cells;
        }
        // Titles above a table have one cell. The names of groups of columns leave cells empty, and none is a number.
        Row first = all.stream()
                .filter(row -> filled(row).size() > 1)
                .dropWhile(row -> isAboveHeadings(row, all))
                .findFirst()
                .filter(row -> row.headings().stream().anyMatch(NAME_COLUMNS::contains))
                .orElse(all.get(0));
        List<Row> below = all.subList(all.indexOf(first) + 1, all.size());
        IntPredicate numbers = at -> below.stream().allMatch(row -> row.cell(at).matches(NUMBER));
        int width = first.cells().size();
        boolean headed = first.headings().stream().anyMatch(NAME_COLUMNS::contains)
                || (width > 1 && numbers.test(0) && !first.cell(0).matches(NUMBER));
        List<String> headings = headed ? first.headings() : List.of();
        List<Row> rows = headed ? below : all;
        IntPredicate words = at ->
                !numbers.test(at) && rows.stream().anyMatch(row -> !row.cell(at).isEmpty());
        int name = IntStream.concat(NAME_COLUMNS.stream().mapToInt(headings::indexOf), IntStream.range(0, width))
                .filter(words)
                .findFirst()
                .orElse(0);
        // Without a heading, larger numbers after the names are more likely counts.
        IntPredicate small = at -> below.stream().allMatch(row -> Integer.parseInt(row.cell(at)) <= all.size());
        IntStream likely =
                IntStream.range(0, width).filter(at -> at < name || (!headed && numbers.test(at) && small.test(at)));
        int number = IntStream.concat(NUMBER_COLUMNS.stream().mapToInt(headings::indexOf), likely)
                .filter(at -> at != name && numbers.test(at))
                .findFirst()
                .orElse(-1);
        return inOrder(rows, row -> row.cell(number), row -> row.cell(name));
    }

    private static boolean isAboveHeadings(Row row, List<Row> all) {
        int next = all.indexOf(row) + 1;
        return next < all.size()
                && filled(row).size() < filled(all.get(next)).size()
                && all.get(next).headings().stream().anyMatch(NAME_COLUMNS::contains)
                && Stream.of(row, all.get(next))
                        .flatMap(one -> one.cells().stream())
                        .noneMatch(cell -> cell.matches(NUMBER));
    }

    private static List<String> filled(Row row) {
        return row.cells().stream().filter(cell -> !cell.isEmpty()).toList();
    }

    /** The names by their numbers, if all have one. */
    private <T> List<String> inOrder(List<T> entries, Function<T, String> number, Function<T, String> name) {
        if (!entries.stream().map(number).allMatch(one -> one.matches(NUMBER))) {
            return entries.stream().map(name).toList();
        }
        ToIntFunction<T> place = entry -> Integer.parseInt(number.apply(entry));
        entries.forEach(entry -> byNumber.put(place.applyAsInt(entry), name.apply(entry)));
        int[] numbers = entries.stream().mapToInt(place).sorted().toArray();
        if (IntStream.range(0, numbers.length).anyMatch(i -> numbers[i] != Math.min(numbers[0], 1) + i)) {
            LOG.warn(
                    "{}: the numbers of its classes are not consecutive; outputs number them in the same order, without gaps",
                    file);
        }
        return entries.stream().sorted(Comparator.comparingInt(place)).map(name).toList();
    }

    /** Without the entries that LabelMe and others reserve for what is no object. */
    private List<Definition> plain(List<String> names) {
        if (byNumber.isEmpty()) {
            number(names);
        }
        return Definition.all(names.stream()
                .filter(name -> !name.matches("_+(background|ignore)_+"))
                .toList());
    }

    private FlowCutException refused(String cause) {
        return FlowCutException.config(file + ": " + cause);
    }
}
