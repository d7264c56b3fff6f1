package io.flowcut.activities.models.mask2former;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Masks of two frames of one row. */
class ObjectFilterTest {
    private static final double SURE = 0.3;

    /** A mask from rows of letters: # inside. */
    private static ClipObject object(double score, String frames) {
        float[] logits = new float[frames.length()];
        for (int i = 0; i < logits.length; i++) {
            logits[i] = frames.charAt(i) == '#' ? 3 : -3;
        }
        return new ClipObject((float) score, 1, frames.length() / 2, logits);
    }

    private static String mask(ClipObject object) {
        StringBuilder mask = new StringBuilder();
        for (float logit : object.logits()) {
            mask.append(logit > 0 ? '#' : '.');
        }
        return mask.toString();
    }

    @Test
    void aMaskOfTwoGivesWayToThemEvenIfTheyAreLessSure() {
        ClipObject both = object(0.9, "####..########..####");
        ClipObject left = object(0.5, "####......####......");
        ClipObject right = object(0.15, "......####......####");
        ClipObject unsure = object(0.12, ".....#.........#....");

        List<ClipObject> separate = ObjectFilter.separate(List.of(both, left, right, unsure), SURE);
        assertThat(separate).map(ObjectFilterTest::mask).containsExactly(mask(left), mask(right));
        assertThat(separate.get(1).score()).isEqualTo((float) SURE);
    }

    @Test
    void aMaskOfWhichOnlyOnePartIsKnownStays() {
        ClipObject both = object(0.9, "####..########..####");
        ClipObject left = object(0.5, "####......####......");
        assertThat(ObjectFilter.separate(List.of(both, left), SURE)).containsExactly(both, left);

        // Together they cover a half.
        ClipObject piece = object(0.4, "......##............");
        assertThat(ObjectFilter.separate(List.of(both, left, piece), SURE)).containsExactly(both, left, piece);
    }

    @Test
    void twoViewsOfOneObjectAreNotItsParts() {
        ClipObject whole = object(0.9, "##########..........");
        ClipObject most = object(0.8, "########............");
        ClipObject other = object(0.7, "..########..........");
        ClipObject again = object(0.6, "#########...........");
        assertThat(ObjectFilter.separate(List.of(whole, most, other, again), SURE))
                .containsExactly(whole, most, other, again);
    }

    @Test
    void whatIsNotSureItselfIsNeitherKeptNorTakenApart() {
        ClipObject both = object(0.2, "####..########..####");
        ClipObject left = object(0.15, "####......####......");
        ClipObject right = object(0.15, "......####......####");
        assertThat(ObjectFilter.separate(List.of(both, left, right), SURE)).isEmpty();
        assertThat(ObjectFilter.separate(List.of(), SURE)).isEmpty();
    }

    @Test
    void ofThreeHeldAsOneAndAsTwoEachComesOut() {
        ClipObject all = object(0.9, "###.###.###.........");
        ClipObject two = object(0.8, "###.###.............");
        ClipObject a = object(0.7, "###.................");
        ClipObject b = object(0.6, "....###.............");
        ClipObject c = object(0.5, "........###.........");
        assertThat(ObjectFilter.separate(List.of(all, two, a, b, c), SURE)).containsExactly(a, b, c);
    }

    @Test
    void theFilterLooksForPartsAtAThirdOfTheScore() {
        String[] masks = {"####..####", "####......", "......####"};
        assertThat(filtered(masks, 0.9f, 0.8f, 0.12f)).containsExactly("####......", "......####");
        assertThat(filtered(masks, 0.9f, 0.8f, 0.09f)).containsExactly("####..####");
    }

    private static List<String> filtered(String[] masks, float... scores) {
        List<ClipObject> queries = new ArrayList<>();
        for (int query = 0; query < masks.length; query++) {
            float[] logits = new float[masks[query].length()];
            for (int i = 0; i < logits.length; i++) {
                logits[i] = masks[query].charAt(i) == '#' ? 7 : -7;
            }
            queries.add(new ClipObject(scores[query], 1, logits.length, logits));
        }
        return new ObjectFilter(SURE)
                .process(queries).stream().map(ObjectFilterTest::mask).toList();
    }
}
