package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.testing.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ListedRowsTest extends CommandTest {
    @Test
    void faultyRowsAndDuplicatesAreInRunJsonInTheRunAndInTheExitCode() throws IOException {
        succeed("generate", "--kind=mice", "--clips=1", "--size=160x120", "--out", path("mice"));
        Files.writeString(
                folder.resolve("list.csv"),
                "video_id,path,start\na,%s,NaN\na,%<s,\nb,%<s,1:3O\n".formatted("mice/frames/mice1-00000"));

        assertThat(run("label", path("list.csv"), "--out", path("labels")))
                .as(err::toString)
                .isEqualTo(3);

        JsonNode summary = json("labels/run.json");
        assertThat(List.of("/counts/videos", "/counts/skippedVideos", "/duplicateRows"))
                .allMatch(key -> summary.at(key).asInt() == 1);
        assertThat(summary.at("/failures/0/message").asText()).contains("list.csv row 4", "1:3O");
        assertThat(FileTree.files(folder.resolve("labels").resolve(OutputNames.TRACKING))
                        .get(0))
                .content()
                .contains("duplicateRows", "Done with 1 skipped video", "1:3O");
    }
}
