package io.flowcut.activities.collection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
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
            REPLACEMENT     | car bus        | bus car    | bus car            | bus car
            REPLACEMENT     | car bus        | bus        | bus                | bus
            """)
    void publishedClassesKeepTheirNumbersUnlessTheUserListsOthers(
            ClassNumbers.Change change, String published, String listed, String needed, String expected) {
        assertThat(new ClassNumbers(words(published), change).of(words(listed), words(needed)))
                .isEqualTo(words(expected));
    }

    private static List<String> words(String text) {
        return List.of(text.split(" "));
    }
}
