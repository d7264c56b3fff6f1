package io.flowcut.activities.objects;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BinaryMaskTest {
    private static BinaryMask drawn(String... rows) {
        String all = String.join("", rows);
        return BinaryMask.where(rows[0].length(), rows.length, pixel -> all.charAt(pixel) == '#');
    }

    @Test
    void holesAreFilledAndBaysThatAreOpenToTheBorderAreNot() {
        BinaryMask mask = drawn(".#..###.", "#.#.#.#.", ".#..#.##", "###.....", "..#.####", "###.#..#");

        mask.fillHoles();

        BinaryMask filled = drawn(".#..###.", "###.#.#.", ".#..#.##", "###.....", "..#.####", "###.#..#");
        assertThat(mask.pixels()).isEqualTo(filled.pixels());
    }
}
