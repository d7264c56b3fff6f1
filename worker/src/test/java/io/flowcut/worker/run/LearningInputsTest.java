package io.flowcut.worker.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.demo.DemoClip;
import io.flowcut.worker.demo.GeneratedVideos;
import io.flowcut.workflows.api.LabelRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LearningInputsTest {
    @TempDir
    Path folder;

    private FlowCutConfig config(String... settings) {
        List<String> all = new ArrayList<>(List.of(settings));
        all.add("storage.scratch=" + folder.resolve("scratch"));
        return new ConfigLoader(Map.of()).load(Optional.empty(), all);
    }

    @Test
    void promptsThatAnOutputNamesByARelativePathAreFoundFromAnyDirectory() throws IOException {
        FileTime begun = FileTime.from(Instant.now().minusSeconds(1));
        Path seen = folder.resolve("seen");
        Path prompts = seen.resolve(OutputNames.ANNOTATIONS);
        FlowCutConfig first =
                config("prompts.path=" + Path.of("").toAbsolutePath().relativize(prompts));
        // An output whose run.json has these settings.
        var clips = new GeneratedVideos.Clips(5, 1, 1, 1, new DemoClip.Options(0, 2, 1, 64, 64));
        new GenerateRun(done -> {}).run(clips, seen, "seen", first);
        List<String> videos = List.of(seen.resolve("frames").toString());

        try (Storage storage = new Storage(Job.store(first.storage(), seen.toString()))) {
            Preparation preparation = new Preparation(storage, false, done -> {}, note -> {});
            preparation.request(
                    new LabelJob(videos, "seen"), first.pipeline(), seen.toUri().toString(), allowed -> {});
            Path place = Files.setLastModifiedTime(seen.resolve(Preparation.PROMPTS_PLACE), begun);
            // The same job once more, which does not end.
            FileTime written = Files.getLastModifiedTime(place);
            preparation.request(
                    new LabelJob(videos, "seen"), first.pipeline(), seen.toUri().toString(), allowed -> {});
            assertThat(Files.getLastModifiedTime(place)).isEqualTo(written);

            FlowCutConfig second = config("prompts.path=" + seen, "prompts.learn=true");
            LabelRequest asked = new LabelRequest(videos, folder.resolve("out").toString());
            LearningInputs.Found found =
                    new LearningInputs(new RequestedLabels(asked, "run", preparation), second).open(second.pipeline());

            assertThat(found.given().request().videos()).isEqualTo(1);
            assertThat(found.given().request().config().prompts().path()).isEqualTo(prompts.toString());

            // What a later job has left says nothing of these labels.
            Files.setLastModifiedTime(place, FileTime.from(Instant.now().plusSeconds(60)));
            found = new LearningInputs(new RequestedLabels(asked, "run", preparation), second).open(second.pipeline());
            assertThat(found.given().request().config().prompts().path())
                    .isEqualTo(first.pipeline().prompts().path());
        }
    }
}
