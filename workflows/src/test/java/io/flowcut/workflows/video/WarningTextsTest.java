package io.flowcut.workflows.video;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WarningTextsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            removed the labels of 2 videos that the inputs lack, which --append would have kept: a, b | removed          | [a, b]
            removed the labels of 1 video on request: a                                               | removedOnRequest | [a]
            replaced the labels of 1 video whose content has changed: b                               | replaced         | [b]
            kept the earlier labels of 1 skipped video: c                                             | skippedAndKept   | [c]
            cam.1: 3 tracks are in several parts of annotations.json; count only some                 | dividedTracks    | [cam.1]
            cam: the file is damaged: 2 packets could not be decoded                                  | damaged          | [cam]
            cam: nothing moves in the scene, so no object was found                                   | nothingMoves     | [cam]
            most frames have no mask (1 masks in 9 frames); try another method                        | other            | []
            """)
    void theTextsOfReleasesGetTheirKindsAndTheirVideos(String text, String kind, String videos) {
        Warning warning = WarningTexts.read(List.of(text)).get(0);

        assertThat(List.of(warning.kind(), warning.videos().toString(), warning.message()))
                .containsExactly(kind, videos, text);
    }
}
