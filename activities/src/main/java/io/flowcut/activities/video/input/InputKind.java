package io.flowcut.activities.video.input;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import java.util.Locale;
import java.util.Set;

/** What a file is. The usual endings say it at once; any other file is looked into. */
enum InputKind {
    PICTURE(Set.of("jpg", "jpeg", "png")),
    VIDEO(Set.of("mp4", "avi", "mov", "mkv", "webm", "m4v")),
    MANIFEST(Set.of("jsonl", "json", "manifest")),
    OTHER(Set.of());

    /** What users are told that was looked for. */
    static final String LOOKED_FOR =
            "a folder of frames (jpg, png, tif, bmp, webp), a video file (mp4, mov, mkv, mts, a TIFF stack and others), a folder of such folders or files, or a list (txt, csv, tsv, jsonl, json, manifest)";

    private final Set<String> endings;

    InputKind(Set<String> endings) {
        this.endings = endings;
    }

    /** The kind that a name's ending says; OTHER when it takes a look into the file. */
    static InputKind of(String name) {
        String ending = ending(name);
        for (InputKind kind : values()) {
            if (kind.endings.contains(ending) && ending.length() < name.length()) {
                return kind;
            }
        }
        return OTHER;
    }

    /** The kind of a file: by its ending, else by its content; OTHER when it is neither image nor video nor manifest. */
    static InputKind of(FileSystem files, Location file) {
        InputKind kind = of(file.name());
        return kind == OTHER ? FileContent.kind(files, file) : kind;
    }

    /** What comes after the last dot, in small letters; the whole name when it has none. */
    static String ending(String name) {
        return name.substring(name.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
    }
}
