package io.flowcut.activities.output;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import org.apache.commons.codec.digest.DigestUtils;
import org.jspecify.annotations.Nullable;

/**
 * What FlowCut remembers of a file that it has written.
 *
 * @param result identifies the result that the file belongs to
 * @param state the size and the modification time, which spare reading a file that nobody has touched
 * @param digest the MD5 digest of the content, which recognises a copy of the file. In S3 it is the ETag, which a listing gives without a further request, and
 *     which is that digest for most objects. Empty in the records of release 0.9.0
 * @param earlier the version that is being replaced, which is still in place if the writer was stopped
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
record FileRecord(
        String result,
        String state,
        String digest,
        @Nullable FileRecord earlier) {
    FileRecord {
        digest = digest == null ? "" : digest;
    }

    static FileRecord of(FileSystem files, FileSystem.Entry file, String result) {
        String digest = etag(file)
                .or(() -> md5(files, file))
                .orElseThrow(() -> FlowCutException.storage(file.location(), "missing", null));
        return new FileRecord(result, state(file), digest, null);
    }

    FileRecord replacing(Optional<FileRecord> version) {
        return new FileRecord(result, state, digest, version.orElse(null));
    }

    /** The version that a file is, if it is one of them. */
    Optional<FileRecord> versionOf(FileSystem files, FileSystem.Entry file) {
        List<FileRecord> versions = earlier == null ? List.of(this) : List.of(this, earlier);
        return versions.stream()
                .filter(version -> version.isUntouched(file))
                .findFirst()
                .or(() -> versions.stream()
                        .filter(version -> version.hasContentOf(files, file))
                        .findFirst())
                .map(version -> version.replacing(Optional.empty()));
    }

    /** It needs no request. S3 has times in whole seconds, which can hide an edit, so there the ETag comes first. */
    private boolean isUntouched(FileSystem.Entry file) {
        boolean byTime = file.location().path().isPresent() || digest.isEmpty();
        return byTime ? state.equals(state(file)) : etag(file).equals(Optional.of(digest));
    }

    boolean hasContentOf(FileSystem files, FileSystem.Entry file) {
        return !digest.isEmpty()
                && hasSizeOf(file)
                && (etag(file).equals(Optional.of(digest)) || md5(files, file).equals(Optional.of(digest)));
    }

    /** Whether S3 has given the copy of a staged file another ETag, as it does for large objects and with SSE-KMS. */
    boolean lacksETagOf(FileSystem.Entry copy) {
        return hasSizeOf(copy)
                && etag(copy).filter(etag -> !etag.equals(digest)).isPresent();
    }

    private boolean hasSizeOf(FileSystem.Entry file) {
        return state.startsWith(file.size() + " ");
    }

    private static String state(FileSystem.Entry file) {
        return file.size() + " " + file.modified().toEpochMilli();
    }

    /** Some services put ETags in quotes, and some give none. */
    private static Optional<String> etag(FileSystem.Entry file) {
        return Optional.ofNullable(file.stamp())
                .filter(any -> file.location().path().isEmpty())
                .map(stamp -> stamp.replace("\"", ""))
                .filter(etag -> !etag.isEmpty());
    }

    private static Optional<String> md5(FileSystem files, FileSystem.Entry file) {
        return files.open(file.location()).map(opened -> {
            try (InputStream in = opened) {
                return DigestUtils.md5Hex(in);
            } catch (IOException e) {
                throw FlowCutException.storage(file.location(), "cannot be read: " + e.getMessage(), e);
            }
        });
    }
}
