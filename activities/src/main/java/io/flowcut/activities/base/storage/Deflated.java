package io.flowcut.activities.base.storage;

import io.flowcut.workflows.error.FlowCutException;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.apache.commons.lang3.function.FailableConsumer;
import org.apache.commons.lang3.function.FailableFunction;

/** Records of frames whose numbers are deflated. */
public final class Deflated {
    /** The level for noisy numbers. Searching longer for repeats in them takes several times as long, and finds few. */
    public static final int FAST = Deflater.BEST_SPEED;

    private Deflated() {}

    /** @param level as {@link Deflater} takes it */
    public static byte[] encode(int level, FailableConsumer<DataOutputStream, IOException> writer) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Deflater deflater = new Deflater(level);
        try (DataOutputStream out =
                new DataOutputStream(new BufferedOutputStream(new DeflaterOutputStream(bytes, deflater, 1 << 13)))) {
            writer.accept(out);
        } catch (IOException e) {
            throw new IllegalStateException("memory cannot be written", e);
        } finally {
            deflater.end();
        }
        return bytes.toByteArray();
    }

    /**
     * @param what the content of the record, for the message
     * @throws FlowCutException of type Storage when it is damaged
     */
    public static <T> T decode(String what, byte[] record, FailableFunction<DataInputStream, T, IOException> reader) {
        try (DataInputStream in = new DataInputStream(
                new BufferedInputStream(new InflaterInputStream(new ByteArrayInputStream(record))))) {
            return reader.apply(in);
        } catch (IOException e) {
            throw FlowCutException.storage(what, "damaged: " + e.getMessage(), e);
        }
    }
}
