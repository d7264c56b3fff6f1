package io.flowcut.activities.models.siglip;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.architecture.Architecture;
import io.flowcut.activities.models.architecture.Finding;
import io.flowcut.activities.models.encoder.ObjectCrop;
import io.flowcut.activities.objects.Embedding;
import java.util.List;
import java.util.stream.IntStream;

/** Whether a network relates images to words: it has to tell the colours of three squares. */
final class ClassesTrial {

    /** In the order of the channels. */
    private static final List<String> PHRASES = List.of("red square", "green square", "blue square");

    private static final int SIDE = ObjectCrop.SIDE;

    private ClassesTrial() {}

    static Finding run(Architecture.Trial<Siglip> trial) {
        SiglipEncoder encoder = new SiglipEncoder(trial.model());
        List<Embedding> phrases = encoder.embedPhrases(PHRASES);
        List<Embedding> squares = encoder.embedEach(IntStream.range(0, PHRASES.size())
                .mapToObj(channel -> List.of(square(channel)))
                .toList());
        for (int channel = 0; channel < PHRASES.size(); channel++) {
            int named = squares.get(channel).nearest(phrases);
            if (named != channel) {
                return Finding.wrong("it takes a " + PHRASES.get(channel) + " for a " + PHRASES.get(named));
            }
        }
        return Finding.right("it names the colours of a red, a green and a blue square");
    }

    private static ObjectCrop square(int channel) {
        byte[] pixels = new byte[3 * SIDE * SIDE];
        for (int i = 0; i < pixels.length; i++) {
            boolean inside = Math.max(Math.abs(i / 3 % SIDE - SIDE / 2), Math.abs(i / 3 / SIDE - SIDE / 2)) < SIDE / 3;
            pixels[i] = (byte) (inside && i % 3 != channel ? 0 : 255);
        }
        return ObjectCrop.whole(new RgbImage(SIDE, SIDE, pixels));
    }
}
