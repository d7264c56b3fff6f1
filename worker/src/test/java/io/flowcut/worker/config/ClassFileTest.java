package io.flowcut.worker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.classes.ClassDefinitions.Definition;
import io.flowcut.activities.classes.ClassFile;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.config.ClassesConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.error.FlowCutException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClassFileTest {

    private static List<Definition> parse(String yaml) throws IOException {
        return parse("classes.yaml", yaml.getBytes(StandardCharsets.UTF_8));
    }

    private static List<Definition> parse(String file, byte[] content) throws IOException {
        return ClassFile.parse(file, new ByteArrayInputStream(content));
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            data.yaml   => train: a/images~val: b/images~~nc: 2~names: ['red', 'blue'] => red/blue
            data.yaml   => path: .~train: [a, b]~val: c~names:~  7: no~  0: 1.10~  2: true => 1.10/true/no
            data.yaml   => names:~- red~- blue~- object => red/blue
            own.yaml    => train: [train, tram]~names: [name tag]~path: => train/names/path
            own.yaml    => 0: zero~1: one => 0/1
            classes.txt => red~~ Straßenbahn ~tench, Tinca tinca~7 up~ => red/Straßenbahn/tench, Tinca tinca/7 up
            obj.names   => traffic light => traffic light
            labels.txt  => __ignore__~_background_~red~blue => red/blue
            labels.txt  => 1 blue~0 fire engine => fire engine/blue
            labels.txt  => red, blue => red/blue
            labels.txt  => {0: 'red',~ 1: 'blue'} => red/blue
            labelmap.txt => # label:color_rgb:parts:actions~red:255,0,0::~blue:0,0,255:: => red/blue
            classes.csv => red~label~blue => red/label/blue
            classes.csv => Name~"red, dark"~blue => red, dark/blue
            classes.csv => Our classes;;~;;~Colour;Class ID;Class name~#00f;2;blue~#f00;1;red => red/blue
            classes.csv => Details,,Totals,~id,name,colour,count~0,ball,red,120~1,crate,blue,340 => ball/crate
            classes.csv => Ours,,,~Class,,Totals,~id,name,colour,count~1,crate,blue,340~0,ball,red,120 => ball/crate
            classes.csv => Nr,Klasse~0,rot~1,blau => rot/blau
            classes.csv => blue,1~red,0 => red/blue
            classes.csv => red,900~blue,35 => red/blue
            classes.csv => red,blue,green => red/blue/green
            list.json   => ["red", 2] => red/2
            map.json    => {"1": "blue", "0": "red"} => red/blue
            map.json    => {"blue": 1, "red": 0} => red/blue
            coco.json   => {"images": [{}], "categories": [{"id": 9, "name": "blue"}, {"id": 3, "name": "red"}]} => red/blue
            cvat.json   => [{"name": "red", "attributes": []}, {"name": "blue"}] => red/blue
            """)
    void theListsOfOtherToolsGiveTheirNamesInAnyEncoding(String file, String lines, String names) throws IOException {
        String windows = "\ufeff" + lines.replace("~", "\r\n");
        for (byte[] content : List.of(
                lines.replace('~', '\n').getBytes(StandardCharsets.UTF_8),
                lines.replace('~', '\r').getBytes(StandardCharsets.ISO_8859_1),
                windows.getBytes(StandardCharsets.UTF_8),
                windows.getBytes(StandardCharsets.UTF_16LE),
                windows.getBytes(StandardCharsets.UTF_16BE))) {
            assertThat(parse(file, content)).map(Definition::name).containsExactly(names.split("/"));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            classes.txt;      true
            obj.names;        true
            labels.tx;        true
            ./mine;           true
            s3://bucket/mine; true
            data/classes;     true
            classes.txt,car;  true
            e.coli;           false
            car/van/truck;    false
            +,-,/;            false
            labels;           false
            """)
    void whatIsWrittenLikeAFileIsNeverAClass(String names, boolean file) {
        assertThat(classes(names).file().isPresent()).isEqualTo(file);
    }

    @Test
    void aLongPathDoesNotReachWorkersThatWouldTakeItForAName() {
        ClassesConfig read = classes("/" + "long/".repeat(30) + "classes.txt")
                .with(new ArtifactRef("file:/a", "text/plain", "0".repeat(64), 1));

        assertThat(ClassNames.check(ClassNames.split(read.names()), "names"))
                .singleElement()
                .asString()
                .endsWith("classes.txt");
    }

    private static ClassesConfig classes(String names) {
        return ConfigLoader.ofRequest(Map.of("classes.names", names), PipelineConfig.DEFAULT)
                .pipeline()
                .classes();
    }

    @Test
    void namesAndPhrasesStayTheTextThatWasWritten() throws IOException {
        assertThat(parse("no: [yes, 1.10]\n007: one, two\nfire_engine:\n"))
                .containsExactly(
                        new Definition("no", List.of("yes", "1.10")),
                        new Definition("007", List.of("one, two")),
                        new Definition("fire_engine", List.of("fire engine")));
        assertThat(parse("- car\n- Straßenbahn\n")).map(Definition::name).containsExactly("car", "Straßenbahn");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            {car: a, car: b};   the class "car" is given twice
            {"": a};            the name of class 1 is empty
            ["a\\tb"];           the name of class 1 has a character that is not printable
            {car: {a: b}};      line 1: expected classes with their phrases
            {nc: 2, val: a};    a dataset file without classes
            {car: [a;           not YAML: line 1
            '';                 expected classes with their phrases
            """)
    void whatIsNoListOfClassesIsRefusedWithTheFileAndTheCause(String yaml, String cause) {
        assertThatThrownBy(() -> parse(yaml))
                .isInstanceOf(FlowCutException.class)
                .hasMessageStartingWith("classes.yaml: " + cause);
    }

    @Test
    void aRequestMayGiveItsClassesAsAList() {
        assertThat(ConfigLoader.ofRequest(Map.of("classes.names", List.of("car", "dog")), PipelineConfig.DEFAULT)
                        .pipeline()
                        .classes()
                        .names())
                .isEqualTo("car,dog");
        assertThatThrownBy(() ->
                        ConfigLoader.ofRequest(Map.of("classes.names", List.of("car, red")), PipelineConfig.DEFAULT))
                .hasMessageContaining("have no comma");
    }

    @Test
    void theOutputsOfANetworkMayShareAName() {
        assertThat(ClassFile.numbered(DiskFiles.FAST, "N/A,person,N/A,car"))
                .containsExactly("N/A", "person", "N/A", "car");
    }
}
