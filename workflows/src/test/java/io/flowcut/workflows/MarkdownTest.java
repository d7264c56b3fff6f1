package io.flowcut.workflows;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MarkdownTest {
    @Test
    void whatAUserWroteCannotLeaveItsCodeSpan() {
        assertThat(Markdown.code("a` ![x](y)\n\n# <b>")).isEqualTo("`a' ![x](y)  # <b>`");
        assertThat(Markdown.code("\n")).isEqualTo("` `");
    }

    @Test
    void aLongNameIsCutByItsBytesAndBetweenCharacters() {
        assertThat(Markdown.code("🎥".repeat(200))).isEqualTo("`" + "🎥".repeat(25) + "...`");
    }

    @Test
    void timesAreAsExactAsAReaderNeedsThem() {
        assertThat(Markdown.duration(40.4)).isEqualTo("40 s");
        assertThat(Markdown.duration(700)).isEqualTo("12 min");
        assertThat(Markdown.duration(11_100)).isEqualTo("3 h 5 min");
    }
}
