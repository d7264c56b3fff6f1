package io.flowcut.activities.training.session;

import com.google.common.primitives.Bytes;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.architecture.Texture;
import io.flowcut.activities.models.trained.ClipFrames;
import io.flowcut.activities.models.trained.ClipSource;
import io.flowcut.activities.models.trained.WholeFrame;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.video.Box;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** One drawn example over and over, for a training that only tests a device: a light square on a texture. */
public record DrawnClips(int frames, int width, int height) implements ClipSource {
    private BinaryMask square() {
        return BinaryMask.where(width, height, new Box(width / 4, height / 4, height / 4, height / 4), pixel -> true);
    }

    private RgbImage image() {
        RgbImage image = new Texture(width, height).part(0, 0, width, height, /* blueFirst= */ false);
        Rle.encode(square()).forEachPixel(pixel -> Arrays.fill(image.pixels(), 3 * pixel, 3 * pixel + 3, (byte) 250));
        return image;
    }

    private byte[] inEachFrame(byte[] pixels) {
        return Bytes.concat(Collections.nCopies(frames, pixels).toArray(byte[][]::new));
    }

    @Override
    public int size() {
        return 1;
    }

    @Override
    public String digest() {
        return Sha256.of(toString());
    }

    @Override
    public TrainingClip clip(long position) {
        ClipFrames images = new ClipFrames(inEachFrame(image().pixels()), new byte[0]);
        List<ObjectLabel> labels = List.of(new ObjectLabel(ClassNames.NONE, 1));
        return new TrainingClip(
                frames, height, width, images, labels, inEachFrame(square().pixels()), /* complete= */ true);
    }

    @Override
    public List<WholeFrame> labelledFrames(int most) {
        FrameObject object = new FrameObject(Rle.encode(square()), 1).with(null, ClassNames.NONE, null);
        return List.of(new WholeFrame(
                "drawn",
                width,
                height,
                List.of(object),
                /* complete= */ true,
                List.of(),
                List.of(),
                Optional.empty(),
                this::image));
    }

    @Override
    public void close() {}
}
