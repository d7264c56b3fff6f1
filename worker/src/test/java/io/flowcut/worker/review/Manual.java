package io.flowcut.worker.review;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;

/** Uses the page as a reader of a document does: by the words that it prints in bold. */
record Manual(String document, Browser browser) {
    /** Chooses a button or an entry of a list. */
    void press(String words) throws Exception {
        assertThat(Files.readString(Path.of("../docs", document)).replace('\n', ' '))
                .as(document)
                .contains("**" + words + "**");
        browser.press(words);
    }
}
