package io.flowcut.activities.video;

import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.Inpainting;
import io.flowcut.activities.image.Plane;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import java.util.Optional;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** The frames of a {@link View}: cropped, and with what is hidden painted over. */
public final class ViewFrames implements FrameSource {
    private final FrameSource whole;
    private final View view;
    private final FrameSize size;
    private @Nullable Inpainting inpainting;

    /**
     * @param open opens the whole video with frames whose longer side is at most a given one; that is closed with this
     * @param longest a region with a longer side is reduced to that
     */
    public ViewFrames(IntFunction<FrameSource> open, View view, int longest) {
        this.view = view;
        View.Layout layout = view.layout();
        Box region = layout.region();
        size = new FrameSize(region.width(), region.height()).within(longest);
        double scale = (double) longest / Math.max(region.width(), region.height());
        whole = open.apply((int) Math.round(Math.min(1, scale) * Math.max(layout.width(), layout.height())));
    }

    @Override
    public RgbImage read(int index) {
        return inView(index, whole.read(view.place(index)));
    }

    @Override
    public RgbImage readQuickly(int index, IntFunction<byte[]> arrays) {
        return inView(index, whole.readQuickly(view.place(index), arrays));
    }

    private RgbImage inView(int index, RgbImage frame) {
        RgbImage image = region(index, frame);
        return view.layout().mirrored() ? image.mirrored() : image;
    }

    private RgbImage region(int index, RgbImage frame) {
        RgbImage image = cropped(frame);
        Optional<Rle> hidden = view.hidden(index);
        if (hidden.isEmpty()) {
            return image;
        }
        if (inpainting == null || !inpainting.hides(hidden.get())) {
            inpainting = new Inpainting(hidden.get(), size);
        }
        return inpainting.process(image);
    }

    @Override
    public Plane green(int index) {
        Box region = view.layout().region();
        if (view.layout().mirrored()
                || view.hidden(index).isPresent()
                || !size.equals(new FrameSize(region.width(), region.height()))) {
            return read(index).green();
        }
        Plane green = whole.green(view.place(index));
        return green.all().equals(region) ? green : green.cut(region);
    }

    private RgbImage cropped(RgbImage frame) {
        if (frame.size().equals(size)) {
            return frame;
        }
        View.Layout layout = view.layout();
        Box area = layout.region()
                .scaled((double) frame.width() / layout.width(), (double) frame.height() / layout.height());
        // The crop of a reduced frame may be a pixel off.
        return frame.cut(area).resized(size.width(), size.height());
    }

    @Override
    public String name(int index) {
        return whole.name(view.place(index));
    }

    @Override
    public void passThrough() {
        whole.passThrough();
    }

    @Override
    public void decodeInParallel() {
        whole.decodeInParallel();
    }

    @Override
    public void close() {
        whole.close();
    }
}
