package io.flowcut.activities.select;

import io.flowcut.activities.base.storage.Deflated;
import io.flowcut.activities.select.ClipChoice.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A sign that a model is wrong in one sample of a scan.
 *
 * @param strength from 0 to 1
 * @param object the appearance of an object that it has missed
 */
public record ErrorSign(int frame, Reason reason, float strength, Optional<Signature> object) {
    /** The binary form, which belongs to {@link ErrorFinder#VERSION}. */
    static byte[] encode(List<ErrorSign> signs) {
        return Deflated.encode(Deflated.FAST, out -> {
            out.writeInt(signs.size());
            for (ErrorSign sign : signs) {
                out.writeInt(sign.frame);
                out.writeUTF(sign.reason.name());
                out.writeFloat(sign.strength);
                out.writeBoolean(sign.object.isPresent());
                if (sign.object.isPresent()) {
                    sign.object.get().write(out);
                }
            }
        });
    }

    static List<ErrorSign> decode(byte[] bytes) {
        return Deflated.decode("results of a model in a scan", bytes, in -> {
            List<ErrorSign> signs = new ArrayList<>();
            for (int left = in.readInt(); left > 0; left--) {
                signs.add(new ErrorSign(
                        in.readInt(),
                        Reason.valueOf(in.readUTF()),
                        in.readFloat(),
                        in.readBoolean() ? Optional.of(Signature.read(in)) : Optional.empty()));
            }
            return signs;
        });
    }
}
