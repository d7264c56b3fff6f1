package io.flowcut.workflows.assembly;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.assembly.AssemblyResult.Dropped;
import io.flowcut.workflows.config.AssemblyConfig;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.upgrade.Added;
import io.temporal.activity.ActivityInterface;
import java.util.Comparator;
import java.util.List;

/** Selecting segments and writing the training dataset. */
@ActivityInterface
public interface AssemblyActivities {
    /** The output folder of one labelling run. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record SelectRequest(String labels, AssemblyConfig config) {}

    /**
     * The segments of one label output that passed the filters.
     *
     * @param segments the segments, JSON lines
     * @param index the videos and where their segments stand, JSON lines
     * @param warnings what the user should know, at most a few lines
     * @param classes those of the label output, in the order of their numbers
     * @param read what was read of an annotated dataset, on one line; empty for a label output
     * @param listedClasses those that all images of an annotated dataset were searched for; empty for a label output
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record SegmentSelection(
            String labels,
            ArtifactRef segments,
            ArtifactRef index,
            Dropped dropped,
            List<String> warnings,
            List<String> classes,
            @Added String read,
            @Added List<String> listedClasses) {
        public SegmentSelection {
            read = read == null ? "" : read;
            listedClasses = listedClasses == null ? List.of() : List.copyOf(listedClasses);
            warnings = List.copyOf(warnings);
            // Earlier releases wrote none.
            classes = classes == null ? List.of(ClassNames.NONE) : List.copyOf(classes);
        }

        public SegmentSelection withClasses(List<String> others) {
            return new SegmentSelection(labels, segments, index, dropped, warnings, others, read, listedClasses);
        }
    }

    /** Everything that the dataset is made of. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record WriteRequest(String name, List<SegmentSelection> selections, AssemblyConfig config, String output) {
        public WriteRequest {
            selections = List.copyOf(selections);
        }

        /** The classes of all selections. The longest list gives the numbers, in whichever order the selections were named. */
        public List<String> classes() {
            return selections.stream()
                    .map(SegmentSelection::classes)
                    .sorted(Comparator.<List<String>>comparingInt(names -> -names.size())
                            .thenComparing(names -> names.contains(ClassNames.NONE))
                            .thenComparing(List::toString))
                    .flatMap(List::stream)
                    .distinct()
                    .toList();
        }
    }

    /** Filters the segments of one label output into the store; what is there already is reused. */
    SegmentSelection selectSegments(SelectRequest request);

    /** Splits the videos, writes the dataset and returns the counts; idempotent. */
    AssemblyResult writeDataset(WriteRequest request);
}
