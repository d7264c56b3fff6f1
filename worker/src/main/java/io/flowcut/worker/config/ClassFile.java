package io.flowcut.worker.config;

import io.flowcut.activities.classes.ClassDefinitions;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.ByteArrayInputStream;
import java.util.List;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.reader.UnicodeReader;

/**
 * A YAML file of classes: a list of names, or each name with its phrases. It is read as a tree of text, so that {@code no} and {@code 1.10}
 * stay what the user wrote.
 */
public final class ClassFile {

    private static final String EXPECTED = "expected classes with their phrases, such as \"car: [car, van]\"";

    private final String file;

    private ClassFile(String file) {
        this.file = file;
    }

    /**
     * The classes in the order of the file.
     *
     * @param file names it in messages
     * @throws FlowCutException of type Config with the line that is wrong
     */
    public static List<ClassDefinitions.Definition> parse(String file, byte[] content) {
        return new ClassFile(file).parse(content);
    }

    private List<ClassDefinitions.Definition> parse(byte[] content) {
        Node root;
        try {
            root = new Yaml().compose(new UnicodeReader(new ByteArrayInputStream(content)));
        } catch (MarkedYAMLException e) {
            throw refused("not YAML: line " + (e.getProblemMark().getLine() + 1) + ": " + e.getProblem());
        } catch (YAMLException e) {
            throw refused("not YAML: " + e.getMessage());
        }
        List<ClassDefinitions.Definition> classes = root instanceof MappingNode mapping
                ? mapping.getValue().stream()
                        .map(entry -> definition(text(entry.getKeyNode()), entry.getValueNode()))
                        .toList()
                : root instanceof SequenceNode list
                        ? list.getValue().stream()
                                .map(name -> ClassDefinitions.Definition.of(text(name)))
                                .toList()
                        : List.of();
        if (classes.isEmpty()) {
            throw refused(EXPECTED);
        }
        ClassNames.check(classes.stream().map(ClassDefinitions.Definition::name).toList(), file);
        return classes;
    }

    private ClassDefinitions.Definition definition(String name, Node given) {
        List<Node> nodes = given instanceof SequenceNode list ? list.getValue() : List.of(given);
        List<String> phrases = nodes.stream()
                .map(this::text)
                .filter(phrase -> !phrase.isEmpty())
                .toList();
        return phrases.isEmpty()
                ? ClassDefinitions.Definition.of(name)
                : new ClassDefinitions.Definition(name, phrases);
    }

    private String text(Node node) {
        if (node instanceof ScalarNode scalar) {
            return scalar.getValue().strip();
        }
        throw refused("line " + (node.getStartMark().getLine() + 1) + ": " + EXPECTED);
    }

    private FlowCutException refused(String cause) {
        return new FlowCutException(ErrorType.CONFIG, file + ": " + cause);
    }
}
