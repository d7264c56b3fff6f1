package io.flowcut.activities.image;

import java.util.regex.Pattern;

/** Tells images by the endings of their names. */
public final class ImageNames {
    /** As the alternatives of a regular expression. */
    public static final String ENDINGS = "jpe?g|png|bmp|webp|tiff?";

    private static final Pattern IMAGE = Pattern.compile("(?is).+\\.(" + ENDINGS + ")");

    private ImageNames() {}

    public static boolean isImage(String name) {
        return IMAGE.matcher(name).matches();
    }
}
