package io.flowcut.workflows.upgrade;

import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Tells which {@link Added} fields have their defaults. */
public final class AddedFields {
    private static final List<Object> EMPTY =
            List.of(Optional.empty(), "", false, 0, 0L, 0.0, List.of(), Set.of(), Map.of());

    private AddedFields() {}

    public static boolean leftOut(RecordComponent field, @Nullable Object value) {
        return field.isAnnotationPresent(Added.class) && isDefault(value);
    }

    public static Object value(RecordComponent field, Record record) {
        try {
            return field.getAccessor().invoke(record);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(field + " cannot be read", e);
        }
    }

    private static boolean isDefault(@Nullable Object value) {
        try {
            return value == null
                    || EMPTY.contains(value)
                    || (value instanceof Record
                            && value.equals(value.getClass().getField("DEFAULT").get(null)));
        } catch (ReflectiveOperationException e) {
            // The record has no default, so every value of it is written.
            return false;
        }
    }

    /** Jackson leaves out a value that this equals. */
    public static final class DefaultFilter {
        @Override
        public boolean equals(@Nullable Object value) {
            return isDefault(value);
        }

        @Override
        public int hashCode() {
            return 0;
        }
    }
}
