package io.flowcut.worker;

import static com.tngtech.archunit.base.DescribedPredicate.alwaysTrue;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.simpleName;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.simpleNameEndingWith;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.simpleNameStartingWith;
import static com.tngtech.archunit.lang.conditions.ArchConditions.transitivelyDependOnClassesThat;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.flowcut.activities.base.step.Failures;
import io.flowcut.activities.base.step.FrameMethod;
import io.flowcut.activities.base.step.ReadAhead;
import io.flowcut.activities.base.step.StepStoppedException;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.output.RecordedFiles;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.activities.propose.Proposers;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.propose.motion.MotionProposer;
import io.flowcut.activities.propose.prompts.PromptReader;
import io.flowcut.activities.propose.prompts.PromptSheet;
import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.config.RequestedMethod;
import io.flowcut.workflows.upgrade.PlanVersion;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The modules and the directions of their dependencies, as docs/architecture.md describes them. */
@AnalyzeClasses(
        packages = "io.flowcut",
        importOptions = {ImportOption.DoNotIncludeTests.class, ArchitectureTest.NoJarOfTests.class})
class ArchitectureTest {
    private static final String[] SHARED = {
        "..models.runtime",
        "..models.layers",
        "..models.store",
        "..models.hub",
        "..models.architecture",
        "..models.encoder"
    };

    /** Leaves out the tests of the activities, which come as a jar in a whole build. */
    static final class NoJarOfTests implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("-tests.jar");
        }
    }

    @ArchTest
    static final ArchRule workflowsDependOnNothingOfOurs = noClasses()
            .that()
            .resideInAPackage("io.flowcut.workflows..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.flowcut.activities..", "io.flowcut.mlflow..", "io.flowcut.worker..");

    @ArchTest
    static final ArchRule activitiesDoNotDependOnTheProgram = noClasses()
            .that()
            .resideInAPackage("io.flowcut.activities..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.flowcut.worker..");

    @ArchTest
    static final ArchRule mlflowDependsOnNothingOfOurs = noClasses()
            .that()
            .resideInAPackage("io.flowcut.mlflow..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.flowcut.activities..", "io.flowcut.workflows..", "io.flowcut.worker..")
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule mlflowKnowsNeitherTemporalNorVideo = noClasses()
            .that()
            .resideInAPackage("io.flowcut.mlflow..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.temporal..", "org.bytedeco..")
            .allowEmptyShould(true);

    /** A record prints all that it holds. */
    @ArchTest
    static final ArchRule noRecordOfTrackingHoldsASecretOrAConnection = noFields()
            .that()
            .areDeclaredInClassesThat(
                    resideInAnyPackage("io.flowcut.mlflow..", "..experiments..").and(JavaClass.Predicates.RECORDS))
            .should()
            .haveName("environment")
            .orShould()
            .haveRawType(resideInAnyPackage("okhttp3..", "org.mlflow.tracking.creds..")
                    .or(simpleName("RoutedClient"))
                    .or(simpleName("ServerConnection")));

    @ArchTest
    static final ArchRule workflowsDependOnTheTemporalSdkAlone = classes()
            .that()
            .resideInAPackage("io.flowcut.workflows..")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "io.flowcut.workflows..",
                    "io.temporal..",
                    "java..",
                    "org.slf4j..",
                    // The SDK's own metrics, by which a workflow counts what is lost.
                    "com.uber.m3.tally..",
                    // The SDK brings them; they say how a request is read.
                    "com.fasterxml.jackson.annotation..");

    @ArchTest
    static final ArchRule algorithmsKnowNothingOfTemporal = noClasses()
            .that(resideInAPackage("io.flowcut.activities..")
                    .and(not(simpleNameEndingWith("ActivitiesImpl")))
                    .and(not(simpleName("ActivityHeartbeat")))
                    .and(not(simpleName("ActivityBoundary"))))
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.temporal..");

    /** Engines are reached through the runtime, so that every network obeys the choice of its device. */
    @ArchTest
    static final ArchRule theRuntimeAloneLoadsEngines = noClasses()
            .that()
            .resideOutsideOfPackage("io.flowcut.activities.models.runtime")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "ai.onnxruntime..",
                    "ai.djl.inference..",
                    "ai.djl.repository..",
                    "ai.djl.util.cuda..",
                    "org.bytedeco.opencv.opencv_dnn..");

    /** Networks stand on files, images, masks and flow fields. Of the machinery that runs steps they know four general helpers. */
    @ArchTest
    static final ArchRule modelsImportNoStep = noClasses()
            .that()
            .resideInAPackage("io.flowcut.activities.models..")
            .should()
            .dependOnClassesThat(resideInAPackage("io.flowcut.activities..")
                    .and(not(resideInAnyPackage(
                            "..models..",
                            "..storage..",
                            "..natives..",
                            "..random..",
                            "..objects..",
                            "..activities.flow..",
                            "..image..")))
                    .and(not(belongToAnyOf(
                            StepStoppedException.class, Failures.class, FrameMethod.class, ReadAhead.class))));

    @ArchTest
    static final ArchRule whatArchitecturesShareKnowsNoneOfThem = classes()
            .that()
            .resideInAnyPackage(SHARED)
            .should()
            .onlyDependOnClassesThat(
                    resideInAnyPackage(SHARED).or(not(resideInAPackage("io.flowcut.activities.models.."))));

    @ArchTest
    static void everyPackageSaysWhatItIsFor(JavaClasses classes) {
        assertThat(classes.stream().map(JavaClass::getPackageName).distinct()).allSatisfy(name -> {
            Path sources = Path.of("..", name.split("\\.")[2], "src/main/java", name.replace('.', '/'));
            assertThat(sources.resolve("package-info.java")).exists();
        });
    }

    /** Users keep files in the folders that FlowCut writes to, and only {@link RecordedFiles} may remove or move a file there. The others work in FlowCut's own places. */
    @ArchTest
    static void fewClassesDeleteOrMoveFiles(JavaClasses classes) {
        Set<String> allowed = Set.of(
                "RecordedFiles",
                // The file systems themselves.
                "AnyFiles",
                "DiskFiles",
                "FileSystem",
                "S3Files",
                // The artifact store, the scratch folder and temporary files.
                "AccessCheck",
                "ArtifactStore",
                "Garbage",
                "Scratch",
                "ScratchFolder",
                "SpillFile",
                "WorkFolder",
                // The caches of models and libraries.
                "BlobDownload",
                "CacheFolders",
                "Detr",
                "Graph",
                "HubCache",
                "ModelAdder",
                "OnnxRuntimeLibraries",
                "PyTorchLibraries",
                "PythonFiles",
                "TokenizerLibrary",
                "UserCache",
                // What is staged in .flowcut.
                "DraftFolder",
                "JobOutputBuilder",
                "MaskStaging",
                "OutputWriter",
                "StagedChanges",
                "Staging",
                // The other files in .flowcut.
                "Commit",
                "Journal",
                "Outbox",
                "OutputOutbox",
                "OutputOwnership",
                "Propagations",
                "RunUpdater",
                // Corrections that were taken from another output, and that it compares with its copies of them.
                "CorrectionFolder");

        Set<String> found = classes.stream()
                .filter(type -> type.getCodeUnitAccessesFromSelf().stream()
                        .anyMatch(call -> call.getName().matches("delete.*|move|renameTo|forceDelete|cleanDirectory")
                                && (call.getTargetOwner().isAssignableTo(FileSystem.class)
                                        || call.getTargetOwner()
                                                .getSimpleName()
                                                .matches("File|Files|MoreFiles|FileUtils|PathUtils"))))
                .map(type -> type.getName().replaceAll(".*\\.|\\$.*", ""))
                .collect(Collectors.toSet());

        assertThat(found).containsExactlyInAnyOrderElementsOf(allowed);
    }

    /** Nothing above it knows whether files lie on a disk or in S3. */
    @ArchTest
    static final ArchRule storageAloneKnowsS3 = noClasses()
            .that()
            .resideOutsideOfPackage("io.flowcut.activities.base.storage..")
            .should()
            .dependOnClassesThat(resideInAPackage("software.amazon.awssdk..").or(simpleNameStartingWith("S3")));

    /**
     * A package can be read, and changed, without those that stand on it. {@link WorkflowIds} and {@link GpuUse} name the requests
     * and results that they are made of, and callers know them where they are.
     */
    @ArchTest
    static final ArchRule packagesFormNoCycle = slices().matching("io.flowcut.(**)")
            .should()
            .beFreeOfCycles()
            .ignoreDependency(belongToAnyOf(WorkflowIds.class, GpuUse.class), alwaysTrue());

    /**
     * A proposer is one folder and one line in the registry. Only the settings know of it besides, and commands read a user's labels before a job
     * begins, as they read settings.
     */
    @ArchTest
    static void noClassOutsideItsFolderNamesAProposer(JavaClasses classes) {
        List<String> folders = classes.get(Proposer.class).getAllSubclasses().stream()
                .map(proposer -> proposer.getPackageName() + "..")
                .distinct()
                .toList();
        assertThat(folders).hasSizeGreaterThanOrEqualTo(7);
        DescribedPredicate<JavaClass> others =
                not(resideInAPackage("io.flowcut.*.config").or(belongToAnyOf(Proposers.class)));
        for (String folder : folders) {
            noClasses()
                    .that(others.and(not(resideInAPackage(folder))))
                    .should()
                    .dependOnClassesThat(
                            resideInAPackage(folder).and(not(belongToAnyOf(PromptReader.class, PromptSheet.class))))
                    .check(classes);
        }
        noClasses()
                .that(others.and(not(resideInAnyPackage(folders.toArray(String[]::new)))))
                .should()
                .dependOnClassesThat(equivalentTo(RequestedMethod.Proposer.class))
                .check(classes);
    }

    /** Older workers would otherwise take steps of a video that they compute differently. */
    @ArchTest
    static void thePlanVersionRisesWithTheVersionOfEveryStep(JavaClasses classes) throws IllegalAccessException {
        // Raise this for any other change, and by the version of a step that is removed: the sum must never fall.
        int sum = 2;
        String steps =
                "io.flowcut.activities.[video|flow|shots|track|doubts|segment|classes|propose|label|models.flownet|models.tokens]..";
        for (JavaClass type : classes.that(resideInAPackage(steps))) {
            for (JavaField field : type.getFields()) {
                if (field.getName().endsWith("VERSION")) {
                    Field constant = field.reflect();
                    constant.setAccessible(true);
                    sum += Integer.parseInt(constant.get(null).toString().replaceAll("\\D", ""));
                }
            }
        }
        assertThat(PlanVersion.CURRENT)
                .as("PlanVersion.CURRENT is to be raised to %d", sum)
                .isEqualTo(sum);
        // Builds between two releases had these numbers, and stores may hold what they computed.
        assertThat(PlanVersion.CURRENT).as("skip this PlanVersion").isNotEqualTo(186);
        Field motion = classes.get(MotionProposer.class).getField("VERSION").reflect();
        motion.setAccessible(true);
        assertThat(motion.get(null)).as("skip this version of MotionProposer").isNotEqualTo(26);
    }

    /** In the order of the pipeline: a package uses none that comes after it. */
    @ArchTest
    static void packagesFollowThePipeline(JavaClasses classes) {
        List<String> order = List.of(
                "base",
                "objects",
                "method",
                "image",
                "video",
                "flow",
                "models",
                "shots",
                "select",
                "track",
                "doubts",
                "output",
                "segment",
                "classes",
                "formats",
                "corrections",
                "collection",
                "propose",
                "label",
                "assembly",
                "evaluation",
                "training");
        assertInOrder(classes, "io.flowcut.activities", order);
    }

    /** Workers open and track jobs too, so only the last of these packages may know of commands. */
    @ArchTest
    static void thePackagesOfJobsStandInOrder(JavaClasses classes) {
        assertInOrder(
                classes,
                "io.flowcut.worker.jobs",
                List.of("temporal", "status", "ownership", "tracking", "inputs", "opening", "client"));
    }

    /** These are all packages below the parent, and none uses a later one. */
    private static void assertInOrder(JavaClasses classes, String parent, List<String> order) {
        assertThat(classes.getPackage(parent).getSubpackages())
                .extracting(JavaPackage::getRelativeName)
                .containsExactlyInAnyOrderElementsOf(order);
        for (int i = 0; i + 1 < order.size(); i++) {
            noClasses()
                    .that()
                    .resideInAPackage(parent + "." + order.get(i) + "..")
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(order.stream()
                            .skip(i + 1)
                            .map(later -> parent + "." + later + "..")
                            .toArray(String[]::new))
                    .check(classes);
        }
    }

    /** In the name of a class, a run is one of MLflow. */
    @ArchTest
    static final ArchRule runHasOneMeaning = classes()
            .that()
            .areTopLevelClasses()
            .and()
            .haveNameMatching(".*Runs?([A-Z]\\w*)?")
            .should()
            .resideInAnyPackage("io.flowcut.mlflow..", "..experiments", "io.flowcut.worker.jobs.tracking");

    @ArchTest
    static final ArchRule activitiesNeedNothingOfCommands = noClasses()
            .that()
            .resideInAPackage("io.flowcut.worker.request")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.flowcut.worker.jobs.client", "io.flowcut.worker.cli");

    /** An old output is converted as it is read, so all other code sees the current format. */
    @ArchTest
    static void oldFormatsOfOutputsAreKnownInOnePlace(JavaClasses classes) throws IOException {
        // The last two convert what corrections lack, which takes the masks of a video.
        Map<String, String> usersOfConverters = Map.of(
                "OutputUpgrade", "OutputFormat|StoredOutput",
                "GuessedOrigins", "EditOrigins",
                "ReleasedScores", "ExportSource|ExportCommand");
        usersOfConverters.forEach((converter, users) -> classes()
                .that()
                .haveSimpleName(converter)
                .should()
                .onlyHaveDependentClassesThat()
                .haveNameMatching(".*\\.(" + converter + "|" + users + ")(\\$.*)?")
                .check(classes));
        noClasses()
                .that()
                .haveNameNotMatching(".*\\.(StoredSummary|EarlierLabels)")
                .should()
                .callMethod(StoredSummary.class, "formatVersion")
                .check(classes);
        Pattern oldFormat = Pattern.compile("\\b[Ff]ormats? ([1-9]|10)\\b");
        List<String> naming = new ArrayList<>();
        for (JavaClass type : classes.that(JavaClass.Predicates.TOP_LEVEL_CLASSES)) {
            String name = type.getName();
            Path source = Path.of("..", name.split("\\.")[2], "src/main/java", name.replace('.', '/') + ".java");
            if (Files.exists(source)
                    && oldFormat.matcher(Files.readString(source)).find()) {
                naming.add(type.getSimpleName());
            }
        }
        // A file of corrections has a version of its own.
        assertThat(naming).as("classes that name an old format").containsOnly("OutputUpgrade", "CorrectionFile");
    }

    /** Training stands on top of labelling: it reads what labelling wrote. */
    @ArchTest
    static final ArchRule labellingKnowsNothingOfWhatIsMadeOfLabels = noClasses()
            .that()
            .resideInAPackage("io.flowcut.activities.label..")
            .should(transitivelyDependOnClassesThat(resideInAnyPackage(
                    "io.flowcut.activities.training..",
                    "io.flowcut.activities.assembly..",
                    "io.flowcut.activities.evaluation..")));
}
