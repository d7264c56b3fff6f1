package io.flowcut.activities.base.storage;

import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;

/** A running SHA-256; digests are 64 lower-case hexadecimal digits. Not thread-safe. */
public final class Sha256 {
    private static final Pattern DIGITS = Pattern.compile("[0-9a-f]{64}");
    private static final int BUFFER = 1 << 18;

    private final MessageDigest digest = begin();

    /** A new digest of the platform, for streams. */
    public static MessageDigest begin() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    public static String finish(MessageDigest digest) {
        return HexFormat.of().formatHex(digest.digest());
    }

    public static boolean isDigest(String text) {
        return DIGITS.matcher(text).matches();
    }

    public static String of(byte[] bytes) {
        return new Sha256().bytes(bytes).hex();
    }

    /** The digest of a text in UTF-8. */
    public static String of(String text) {
        return of(text.getBytes(StandardCharsets.UTF_8));
    }

    public static String of(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return new Sha256().stream(in).hex();
        }
    }

    /** Of a file anywhere, with progress in bytes. */
    public static String of(FileSystem files, Location file, LongConsumer progress) {
        InputStream opened = files.open(file).orElseThrow(() -> FlowCutException.badInput(file, "no such file"));
        return DiskFiles.consume(
                file, opened, in -> new Sha256().stream(in, progress).hex());
    }

    public Sha256 bytes(byte[] content) {
        digest.update(content);
        return this;
    }

    /** Adds a text, preceded by its length, so that neighbouring texts cannot run into one another. */
    public Sha256 text(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(bytes.length).array());
        digest.update(bytes);
        return this;
    }

    /** Adds what tells that a file is unchanged, without reading it. */
    public Sha256 state(FileSystem.Entry file) {
        return text(file.location().uri()).text(file.size() + " " + file.modified() + " " + file.stamp());
    }

    /** Adds what is left of a stream. */
    public Sha256 stream(InputStream in) throws IOException {
        return stream(in, bytes -> {});
    }

    /** Adds what is left of a stream, and tells {@code progress} the bytes so far from time to time. */
    public Sha256 stream(InputStream in, LongConsumer progress) throws IOException {
        return copy(in, OutputStream.nullOutputStream(), progress);
    }

    /** Adds what is left of a stream, and writes it to another stream. */
    Sha256 copy(InputStream in, OutputStream out, LongConsumer progress) throws IOException {
        byte[] buffer = new byte[BUFFER];
        long total = 0;
        for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
            digest.update(buffer, 0, read);
            out.write(buffer, 0, read);
            total += read;
            SignOfLife.give();
            progress.accept(total);
        }
        return this;
    }

    /** The digest; starts again. */
    public String hex() {
        return finish(digest);
    }

    /** The digest of what was added so far. More can be added afterwards. */
    public String hexSoFar() {
        try {
            return finish((MessageDigest) digest.clone());
        } catch (CloneNotSupportedException e) {
            throw new IllegalStateException("the platform's SHA-256 cannot be copied", e);
        }
    }
}
