package io.flowcut.activities.outline;

import io.flowcut.activities.inference.ModelRuntime;
import io.flowcut.activities.inference.PictureTensor;
import io.flowcut.activities.mask.Box;
import io.flowcut.activities.mask.Rle;
import io.flowcut.activities.pretrained.sam.Prompt;
import io.flowcut.activities.pretrained.sam.Proposal;
import io.flowcut.activities.video.PlaneFilter;
import io.flowcut.activities.video.RgbImage;
import java.util.ArrayList;
import java.util.List;

/** Asks SAM 2.1 for the objects of one picture, of which there are rough masks. Not thread-safe. */
final class Drawing implements AutoCloseable {
    /** Height and width that a view is stretched to: whole windows of SAM's attention, and a sixth of the time of its usual 1024. */
    static final int SIDE = 448;

    private final ModelRuntime.Model model;
    private final PictureTensor pictures;
    private final PlaneFilter filter = new PlaneFilter();

    /** @param model stays open */
    Drawing(ModelRuntime.Model model) {
        this.model = model;
        pictures = new PictureTensor(model.card().input());
    }

    /** The outlines of the objects of a view; none for a mask that no answer fits. */
    List<Drawn> process(RgbImage picture, View view) {
        Box box = view.box();
        RgbImage part = new RgbImage(box.width(), box.height(), box.cut(picture.pixels(), picture.width(), 3));
        List<Hints> hints = view.masks().stream().map(mask -> hints(mask, box)).toList();
        List<List<Prompt>> prompts =
                hints.stream().map(hint -> hint.prompts(filter)).toList();
        List<Proposal> proposals = model.draw(
                pictures.of(List.of(part), SIDE, SIDE),
                prompts.stream().flatMap(List::stream).toList());
        List<Drawn> drawings = new ArrayList<>();
        for (int i = 0, first = 0; i < hints.size(); first += prompts.get(i).size(), i++) {
            Rle mask = view.masks().get(i);
            hints.get(i)
                    .answer(proposals.subList(first, first + prompts.get(i).size()))
                    .ifPresent(logits -> drawings.add(new Drawn(mask, box, logits)));
        }
        return drawings;
    }

    private static Hints hints(Rle mask, Box box) {
        return new Hints(Rle.encode(mask.decode().cut(box)).resized(Hints.SIDE, Hints.SIDE));
    }

    @Override
    public void close() {
        filter.close();
    }
}
