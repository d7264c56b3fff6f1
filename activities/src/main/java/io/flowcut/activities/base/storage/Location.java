package io.flowcut.activities.base.storage;

import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.FileSystemNotFoundException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.lang3.StringUtils;
import org.jspecify.annotations.Nullable;

/**
 * Where a file or a folder lies: on a disk, or in S3 as {@code s3://bucket/key}. Keys are taken as they are written, without
 * percent escapes, as the AWS command line does. As text, what messages call it. Immutable.
 */
public final class Location {
    private static final String S3 = "s3://";
    private static final Pattern BUCKET = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{1,254}");
    private static final Pattern SCHEME = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*:/.*");

    private final @Nullable Path path;
    private final String bucket;
    private final String key;

    private Location(@Nullable Path path, String bucket, String key) {
        this.path = path;
        this.bucket = bucket;
        this.key = key;
    }

    public static Location of(Path path) {
        return new Location(path, "", "");
    }

    /** Like {@link #of(String, String)}; messages call the text by itself. */
    public static Location of(String text) {
        return of(text, text);
    }

    /**
     * What a user or a request names, not yet checked for existence; relative paths stay relative. A file whose name the disk
     * spells otherwise in Unicode is found.
     *
     * @param text a path, a {@code file:} URI or {@code s3://bucket/key}; slashes at the end do not count
     * @param named what messages call it; what looks like a credential is left out
     * @throws FlowCutException of type BadInput for anything else
     */
    public static Location of(String text, String named) {
        String shown = Redaction.of(named).replaceAll("\\p{Cntrl}", "?");
        if (text.isBlank()) {
            throw FlowCutException.badInput(shown, "an empty path");
        }
        if (text.regionMatches(true, 0, S3, 0, 3)) {
            return inS3(text, shown);
        }
        try {
            if (text.startsWith("file:")) {
                return of(SpelledPath.onDisk(Path.of(new URI(text))));
            }
            if (SCHEME.matcher(text).matches()) {
                throw FlowCutException.badInput(shown, "only local paths, file: URIs and s3://bucket/key can be read");
            }
            return of(SpelledPath.onDisk(Path.of(text)));
        } catch (URISyntaxException | IllegalArgumentException | FileSystemNotFoundException e) {
            String reason = e instanceof InvalidPathException invalid ? invalid.getReason() : e.getMessage();
            String printable = String.valueOf(reason).replaceAll("\\p{Cntrl}", "?");
            throw new FlowCutException(
                    ErrorType.BAD_INPUT, shown + ": not a path that can be read (" + printable + ")", e);
        }
    }

    private static Location inS3(String text, String shown) {
        String rest = text.regionMatches(true, 0, S3, 0, S3.length()) ? text.substring(S3.length()) : "";
        String bucket = StringUtils.substringBefore(rest, '/');
        String key = StringUtils.substringAfter(rest, '/');
        if (!BUCKET.matcher(bucket).matches()) {
            throw FlowCutException.badInput(shown, "not of the form s3://bucket/prefix");
        }
        if (key.chars().anyMatch(Character::isISOControl)) {
            throw FlowCutException.badInput(shown, "holds a control character");
        }
        return new Location(null, bucket, key.replaceAll("/+$", ""));
    }

    /** The path, when it lies on a disk of this machine. */
    public Optional<Path> path() {
        return Optional.ofNullable(path);
    }

    String bucket() {
        return bucket;
    }

    String key() {
        return key;
    }

    /** The form in which requests name it, the same on every machine that shares the disk. */
    public String uri() {
        return path == null
                ? toString()
                : path.toAbsolutePath().normalize().toUri().toString();
    }

    /** What lies below this folder under a name, or names with slashes between them. */
    public Location resolve(String name) {
        return path == null
                ? new Location(null, bucket, key.isEmpty() ? name : key + "/" + name)
                : of(path.resolve(name));
    }

    /** Like {@link #resolve}, for a name that is not to be trusted: empty when it leads out of this folder. */
    public Optional<Location> below(String name) {
        if (path == null) {
            // Keys are taken literally, so what leads up on a disk leads nowhere.
            boolean plain = Stream.of(name.split("/", -1)).noneMatch(part -> part.equals("..") || part.equals("."));
            return plain ? Optional.of(of(resolve(name).toString())) : Optional.empty();
        }
        Path folder = path.toAbsolutePath().normalize();
        Path file = folder.resolve(name).normalize();
        return file.startsWith(folder) ? Optional.of(of(file)) : Optional.empty();
    }

    /** The folder that it lies in; that of a bucket or a root is itself. */
    public Location parent() {
        if (path == null) {
            return new Location(null, bucket, key.substring(0, Math.max(0, key.lastIndexOf('/'))));
        }
        Path absolute = path.toAbsolutePath().normalize();
        return of(absolute.getParent() == null ? absolute : absolute.getParent());
    }

    /** The names from the root, or the bucket, down to this one. */
    public List<String> names() {
        List<String> names = new ArrayList<>();
        if (path == null) {
            names.add(bucket);
            Stream.of(key.split("/")).filter(name -> !name.isEmpty()).forEach(names::add);
        } else {
            path.toAbsolutePath().normalize().forEach(name -> names.add(name.toString()));
        }
        return names;
    }

    /** The last of its names; empty for the root of a disk. */
    public String name() {
        List<String> names = names();
        return names.isEmpty() ? "" : names.getLast();
    }

    /** A name without its ending; the whole name when it has none. */
    public static String stem(String name) {
        int dot = name.lastIndexOf('.');
        return dot > 0 ? name.substring(0, dot) : name;
    }

    /** The last name of a path with slashes, without its ending. */
    public static String stemOfPath(String path) {
        return stem(path.substring(path.lastIndexOf('/') + 1));
    }

    /** The name of this file in a folder above it, with slashes. */
    public String in(Location folder) {
        return path == null || folder.path == null
                ? key.substring(folder.key.isEmpty() ? 0 : folder.key.length() + 1)
                : folder.path.relativize(path).toString();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Location that && that.toString().equals(toString());
    }

    @Override
    public int hashCode() {
        return toString().hashCode();
    }

    @Override
    public String toString() {
        return path != null ? path.toString() : key.isEmpty() ? S3 + bucket : S3 + bucket + "/" + key;
    }
}
