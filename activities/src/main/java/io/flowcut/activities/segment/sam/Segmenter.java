package io.flowcut.activities.segment.sam;

import io.flowcut.activities.models.sam2.Prompt;
import io.flowcut.activities.models.sam2.Proposal;
import java.util.List;

/** What can be asked about the crops of one shot. */
interface Segmenter {
    /** Height and width of the logits of a proposal, which cover its crop. Prompts are in pixels of an image four times as large. */
    int logits();

    default SamQuality quality() {
        return SamQuality.FAST;
    }

    /** What a prompt may mean: a whole object, and parts of it. */
    List<Proposal> propose(Crop crop, Prompt prompt);

    /** What each of several prompts may mean. A GPU takes them together. */
    default List<List<Proposal>> proposeAll(Crop crop, List<Prompt> prompts) {
        return prompts.stream().map(prompt -> propose(crop, prompt)).toList();
    }

    /** How many prompts are worth giving together. */
    default int batch() {
        return 1;
    }

    /** Says that these crops will be asked about next, so that a GPU can encode them together. */
    default void prepare(List<Crop> crops) {}

    /** The objects of queries that do not depend on each other, which a GPU takes together. */
    List<Proposal> follow(List<FollowQuery> queries);
}
