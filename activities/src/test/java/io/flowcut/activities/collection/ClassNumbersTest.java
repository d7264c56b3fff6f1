package io.flowcut.activities.collection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClassNumbersTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            OF_A_COLLECTION | object zebra   | object     | object ant zebra   | object zebra ant
            OF_A_COLLECTION | object zebra   | ant zebra  | ant zebra object   | object zebra ant
            EDIT            | object zebra   | object     | object ant         | object zebra ant
            EDIT            | car bus object | car bus    | car bus van object | car bus object van
            EDIT            | object         | car object | car object         | car object
            REPLACEMENT     | object zebra ant | object   | object ant zebra   | object zebra ant
            EDIT            | zebra object   | ant zebra object | ant zebra object | zebra object ant
            REPLACEMENT     | object zebar zebra | object | object zebra       | object zebar zebra
            REPLACEMENT     | object zebra   | object     | object             | object zebra
            REPLACEMENT     | car bus        | ant bus car | ant bus car       | car bus ant
            REPLACEMENT     | car bus        | bus        | bus                | car bus
            REPLACEMENT     | object         | car        | car object         | object car
            REPLACEMENT     | car object     | cat dog    | cat dog            | cat dog
            """)
    void publishedClassesKeepTheirNumbersUnlessAllAreReplaced(
            ClassNumbers.Change change, String published, String listed, String needed, String expected) {
        assertThat(new ClassNumbers(words(published), change).of(words(listed), words(needed)))
                .isEqualTo(words(expected));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            object pgi         | pgi     | object         | object
            object pgi cow     | pgi cow | object cow pig | object cow pig
            object zebra pgi   | pgi     | object         | object zebra
            object pgi car     | pgi     | object car     | object pgi car
            object pig cow     | pig cow | object cow pig | object pig cow
            """)
    void aProvisionalClassLeavesWithItsLastTrackUnlessThatMovesASettledOne(
            String published, String provisional, String needed, String expected) {
        ClassNumbers numbers =
                new ClassNumbers(words(published), ClassNumbers.Change.OF_A_COLLECTION, Set.copyOf(words(provisional)));
        assertThat(numbers.of(words("object"), words(needed))).isEqualTo(words(expected));
    }

    private static List<String> words(String text) {
        return List.of(text.split(" "));
    }
}
