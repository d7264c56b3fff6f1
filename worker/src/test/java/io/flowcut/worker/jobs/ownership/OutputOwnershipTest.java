package io.flowcut.worker.jobs.ownership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.flowcut.activities.base.storage.AnyFiles;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Parallel;
import io.flowcut.activities.base.storage.ProcessIdentity;
import io.flowcut.activities.testing.FileTree;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.worker.jobs.temporal.JobEnd;
import io.flowcut.worker.output.Claim;
import io.flowcut.worker.output.JobKind;
import io.flowcut.worker.service.EmbeddedService;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutputOwnershipTest {
    @TempDir
    Path folder;

    private final EmbeddedService service = new EmbeddedService();
    private final List<String> ended = new ArrayList<>();

    @AfterEach
    void close() {
        service.close();
    }

    private OutputOwnership take(FileSystem files, Location out, String job, JobKind kind) {
        OutputOwnership ownership = new OutputOwnership(files, out, service.client(), job, kind);
        OutputOwnership.Rivals rivals = new OutputOwnership.Rivals() {
            @Override
            public void ended(Claim claim, JobEnd end) {
                ended.add(claim.owner().job() + ": " + end.cause());
            }

            @Override
            public void copied(Claim claim) {
                ended.add(claim.owner().job() + ": copied");
            }

            @Override
            public void cancelled(String job) {
                ended.add(job + ": cancelled");
            }
        };
        ownership.take(rivals, note -> {});
        return ownership;
    }

    private OutputOwnership take(String below, String job, JobKind kind) {
        return take(DiskFiles.FAST, Location.of(folder.resolve(below)), job, kind);
    }

    private Path leave(String service, String run, ProcessIdentity process) {
        return Claim.write(
                        DiskFiles.FAST,
                        Location.of(folder),
                        new Claim.Owner("earlier", JobKind.TRAINING, 0, service, run, process, false, "", ""))
                .file()
                .path()
                .orElseThrow();
    }

    private static void age(Path file, Duration age) throws IOException {
        Files.setLastModifiedTime(file, FileTime.from(Instant.now().minus(age).minusSeconds(1)));
    }

    @Test
    void aSelfTrainingAndAJobInOneOfItsStagesExcludeEachOther() {
        try (OutputOwnership loop = take("", "loop", JobKind.SELF_TRAINING)) {
            assertThatThrownBy(() -> take("labels", "other", JobKind.LABELLING))
                    .hasMessageContaining("belongs to the job loop");
        }
        try (OutputOwnership stage = take("training", "stage", JobKind.TRAINING)) {
            assertThatThrownBy(() -> take("", "loop", JobKind.SELF_TRAINING))
                    .hasMessageContaining("belongs to the job stage");
        }
    }

    @Test
    void aKilledProcessLosesItsFolderAtOnceOnThisMachineAndAfterItsLeaseElsewhere() throws IOException {
        leave(
                "",
                "",
                new ProcessIdentity(ProcessIdentity.THIS.host(), Integer.MAX_VALUE, 0, ProcessIdentity.THIS.machine()));
        age(leave("", "", new ProcessIdentity("elsewhere", 1, 0, "")), Claim.PROCESS_LEASE);
        take("", "next", JobKind.LABELLING).close();
        assertThat(ended).hasSize(2).containsOnly("earlier: its process was killed");
    }

    @Test
    void aClockThatIsAheadOfTheStoreTakesNoFolderFromItsOwner() throws IOException {
        Duration ahead = OutputOwnership.JOB_LEASE.plusHours(1);
        age(leave("another service", "run", ProcessIdentity.THIS), ahead);
        // The store dates each new claim as it has dated the owner's.
        FileSystem behind = (FileSystem) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {FileSystem.class}, (proxy, method, arguments) -> {
                    Object result = method.invoke(DiskFiles.FAST, arguments);
                    if (method.getName().equals("write")) {
                        age(((Location) arguments[0]).path().orElseThrow(), ahead);
                    }
                    return result;
                });

        assertThatThrownBy(() -> take(behind, Location.of(folder), "next", JobKind.LABELLING))
                .hasMessageContaining("the job earlier");
    }

    @Test
    void aHostOfTheSameNameIsNotTakenForThisOne() {
        assertThat(ProcessIdentity.THIS.isHere()).isTrue();
        assertThat(new ProcessIdentity("localhost", 1, 0, "").isHere()).isFalse();
        assumeThat(ProcessIdentity.THIS.machine()).isNotEmpty();
        assertThat(new ProcessIdentity(ProcessIdentity.THIS.host(), 1, 0, "another machine").isHere())
                .isFalse();
    }

    @Test
    void aClaimThatCannotBeReadIsNamed() throws IOException {
        Path link = Files.createDirectories(folder.resolve(OutputNames.CLAIMS)).resolve("gone.json");
        Files.createSymbolicLink(link, folder.resolve("nowhere"));
        assertThatThrownBy(() -> take("", "next", JobKind.LABELLING)).hasMessageStartingWith(link + ": is listed");
    }

    @Test
    void aCopyOfAFolderIsFreeButASecondPathToItIsNot() throws IOException {
        try (OutputOwnership original = take("original", "first", JobKind.LABELLING)) {
            Path claims = Files.createDirectories(folder.resolve("copy").resolve(OutputNames.CLAIMS));
            for (Path claim : FileTree.files(folder.resolve("original"))) {
                Files.copy(claim, claims.resolve(claim.getFileName()));
            }
            take("copy", "second", JobKind.LABELLING).close();
            assertThat(ended).containsExactly("first: copied");

            Files.createSymbolicLink(folder.resolve("link"), folder.resolve("original"));
            assertThatThrownBy(() -> take("link", "third", JobKind.LABELLING))
                    .hasMessageContaining("belongs to the job first");
        }
    }

    @Test
    void aJobThatCannotBeAskedKeepsItsFolderForADay() throws IOException {
        Path claim = leave("another service", "run", ProcessIdentity.THIS);
        assertThatThrownBy(() -> take("", "next", JobKind.LABELLING))
                .hasMessageContainingAll("the job earlier", "delete " + claim);
        age(claim, OutputOwnership.JOB_LEASE);
        take("", "next", JobKind.LABELLING).close();
        assertThat(ended).hasSize(1);
    }

    @Test
    @Tag("slow")
    void jobsThatAskAtOnceNeverShareAFolderInS3() throws Exception {
        try (S3Server s3 = new S3Server(folder.resolve("s3"));
                AnyFiles files = new AnyFiles(s3.options("", folder))) {
            Location out = Location.of("s3://" + S3Server.BUCKET + "/out");
            for (int round = 0; round < 10; round++) {
                List<OutputOwnership> owners = new CopyOnWriteArrayList<>();
                Parallel.forEach(out, List.of("a", "b", "c"), job -> {
                    try {
                        owners.add(take(files, out, job, JobKind.LABELLING));
                    } catch (FlowCutException refused) {
                        assertThat(refused).hasMessageContaining("belongs to the job");
                    }
                });
                assertThat(owners).hasSizeLessThanOrEqualTo(1);
                owners.forEach(OutputOwnership::close);
            }
            try (OutputOwnership alone = take(files, out, "d", JobKind.LABELLING)) {
                assertThat(OutputOwnership.claimant(files, out)).contains("d");
            }
        }
    }
}
