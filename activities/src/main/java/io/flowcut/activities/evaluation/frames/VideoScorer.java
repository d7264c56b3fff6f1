package io.flowcut.activities.evaluation.frames;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.Sets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Scores one model in the frames of one video, in their order. It keeps no masks. */
public final class VideoScorer {
    private final ScoringRules rules;
    private final Map<String, ClassTally> classes = new TreeMap<>();
    private long frames;
    private long completeFrames;

    /** The scores of one model in one video. */
    public static final class Scored {
        final String name;
        final String group;
        final long frames;
        final long completeFrames;
        final Map<String, ClassTally.Result> classes;

        private Scored(String name, String group, VideoScorer scorer) {
            this.name = name;
            this.group = group;
            frames = scorer.frames;
            completeFrames = scorer.completeFrames;
            classes = new TreeMap<>(Maps.transformValues(scorer.classes, ClassTally::finish));
        }
    }

    public VideoScorer(ScoringRules rules) {
        this.rules = rules;
    }

    /** @param predictions each has a mask with at least one pixel */
    public FrameErrors add(LabelledFrame labels, List<FrameInstance> predictions) {
        frames++;
        completeFrames += labels.complete() ? 1 : 0;
        ListMultimap<String, FrameInstance> objects = byClass(labels.objects());
        ListMultimap<String, FrameInstance> crowds = byClass(labels.crowds());
        ListMultimap<String, FrameInstance> predicted = byClass(predictions);
        FrameErrors errors = new FrameErrors();
        for (String name : Sets.union(objects.keySet(), predicted.keySet())) {
            LabelledFrame own =
                    new LabelledFrame(objects.get(name), crowds.get(name), labels.ignored(), labels.complete());
            classes.computeIfAbsent(name, _ -> new ClassTally(rules.masks())).add(own, predicted.get(name), errors);
        }
        errors.pairConfusions(rules.masks());
        return errors;
    }

    private ListMultimap<String, FrameInstance> byClass(List<FrameInstance> instances) {
        ListMultimap<String, FrameInstance> byClass =
                MultimapBuilder.treeKeys().arrayListValues().build();
        instances.forEach(one -> rules.classOf(one.className()).ifPresent(name -> byClass.put(name, one)));
        return byClass;
    }

    /** @param group empty for a video that is in none */
    public Scored finish(String name, String group) {
        return new Scored(name, group, this);
    }
}
