package io.flowcut.workflows.video;

/** Tells the kind of a warning that the stored result of a probe has only as text. These texts never change, whatever the current messages say. */
public final class WarningTexts {
    /** How the probe's warning about packets that cannot be decoded begins. */
    public static final String DAMAGED = "the file is damaged: ";

    private WarningTexts() {}

    /** @param text without the id of the video */
    public static String kindForAVideo(String text) {
        if (text.contains(DAMAGED)) {
            return Warning.DAMAGED;
        }
        return text.startsWith("nothing moves in the scene") ? Warning.NOTHING_MOVES : Warning.OTHER;
    }
}
