package io.flowcut.activities.method;

import com.google.common.base.Splitter;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** How {@code labelledBy} names a trained model, given the folder that the settings name. */
public final class ModelNames {
    private static final int DIGEST_DIGITS = 16;
    private static final int LONGEST_NAME = 100;
    private static final Pattern REGISTRY_COPY =
            Pattern.compile(".*/models/[0-9a-f]{" + DIGEST_DIGITS + "}-(?<name>[\\w-]+)-(?<version>\\d+)/?");

    private ModelNames() {}

    /**
     * The name of the folder in the artifact store that holds a copy of a registered version.
     *
     * @param digest tells apart versions with the same name and number on different servers
     */
    public static String registryCopy(String digest, String name, String version) {
        String readable = (name + "-" + version).replaceAll("[^A-Za-z0-9_-]", "_");
        return digest.substring(0, DIGEST_DIGITS) + "-"
                + readable.substring(Math.max(0, readable.length() - LONGEST_NAME));
    }

    /** Such as {@code mice version 2}; empty unless the folder is a {@link #registryCopy}. */
    public static Optional<String> registered(String folder) {
        return Optional.of(REGISTRY_COPY.matcher(folder))
                .filter(Matcher::matches)
                .map(copy -> copy.group("name") + " version " + copy.group("version"));
    }

    /** The registered name and version, or else the end of the path. */
    public static String of(String folder) {
        return registered(folder).orElseGet(() -> endOfPath(folder));
    }

    /**
     * Every training run writes {@code model}, so the folder above it is named too. For self-training that is always {@code training}, so its labels do
     * not depend on the name of its output.
     */
    private static String endOfPath(String folder) {
        List<String> parts = Splitter.on('/').omitEmptyStrings().splitToList(folder);
        int first = Math.max(0, parts.size() - 1);
        if (first > 0 && parts.get(first).equals("model")) {
            first--;
        }
        // A space could be read as a part of the separator between two methods.
        return String.join("/", parts.subList(first, parts.size())).replace(' ', '_');
    }
}
