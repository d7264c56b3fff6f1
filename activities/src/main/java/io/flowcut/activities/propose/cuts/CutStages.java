package io.flowcut.activities.propose.cuts;

import com.google.common.primitives.Floats;
import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.flow.FlowCodec;
import io.flowcut.activities.flow.FlowColourWheel;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.FrameObjectsCodec;
import io.flowcut.activities.objects.ProposalCodec;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Segment.SegmentObject;
import io.flowcut.activities.output.ContactSheet;
import io.flowcut.activities.output.MaskOverlay;
import io.flowcut.activities.propose.cuts.features.FrameFeatures;
import io.flowcut.activities.track.SegmentBuilder;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.config.MatchingConfig;
import java.awt.image.BufferedImage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.bytedeco.opencv.opencv_core.Mat;
import org.bytedeco.opencv.opencv_core.PCA;

/** Draws what each of the paper's stages has made of the first two frames of a video. */
record CutStages(FrameSource frames, Records flow, Records features, Records cuts, Records masks) {

    private static final int COLOURS = 3;

    byte[] png(MatchingConfig matching) {
        RgbImage frame = frames.read(0);
        FrameFeatures tokens = FrameFeatures.decode(features.next());
        FrameObjectsCodec codec = new FrameObjectsCodec();
        FrameObjects refined = codec.decode(masks.next());
        List<SegmentObject> matched = new ArrayList<>();
        SegmentBuilder segments = new SegmentBuilder(matching, segment -> matched.addAll(segment.objects()));
        segments.add(refined);
        segments.add(codec.decode(masks.next()));

        ContactSheet sheet = new ContactSheet();
        sheet.add(frame.buffered(), "1. a frame");
        sheet.add(
                FlowColourWheel.render(FlowCodec.decode(flow.next()).any().orElseThrow())
                        .buffered(),
                "2. its optical flow");
        sheet.add(principalComponents(tokens.rgb(), tokens, frame), "3. features of the frame");
        sheet.add(principalComponents(tokens.flow(), tokens, frame), "4. features of the motion");
        sheet.add(overlay(frame, ProposalCodec.decode(cuts.next()), FrameObject::mask), "5. normalised cuts");
        sheet.add(overlay(frame, refined.objects(), FrameObject::mask), "6. masks after the CRF");
        sheet.add(overlay(frame, matched, object -> object.masks().get(0)), "7. those that are matched");
        sheet.add(
                overlay(frames.read(1), matched, object -> object.masks().get(1)),
                "8. their matches in the next frame");
        return sheet.png();
    }

    private static <T> BufferedImage overlay(RgbImage frame, List<T> objects, Function<T, Rle> mask) {
        MaskOverlay overlay = new MaskOverlay(frame.buffered());
        for (int i = 0; i < objects.size(); i++) {
            overlay.add(i + 1, mask.apply(objects.get(i)).resized(frame.width(), frame.height()));
        }
        return overlay.paint();
    }

    /** The first three as red, green and blue, so that similar tokens have similar colours. */
    private static BufferedImage principalComponents(float[] values, FrameFeatures grid, RgbImage frame) {
        byte[] pixels = new byte[COLOURS * grid.tokens()];
        try (Mat tokens = PlaneFilter.mat(values, values.length / grid.tokens(), grid.tokens(), 1);
                Mat mean = new Mat();
                PCA analysis = new PCA(tokens, mean, PCA.DATA_AS_ROW, COLOURS);
                Mat projected = analysis.project(tokens)) {
            float[] components = PlaneFilter.floats(projected);
            float low = Floats.min(components);
            float high = Floats.max(components);
            for (int i = 0; i < components.length; i++) {
                pixels[i / projected.cols() * COLOURS + i % projected.cols()] =
                        (byte) Math.round(255 * (components[i] - low) / (high - low));
            }
        }
        return new RgbImage(grid.columns(), grid.rows(), pixels)
                .resized(frame.width(), frame.height())
                .buffered();
    }
}
