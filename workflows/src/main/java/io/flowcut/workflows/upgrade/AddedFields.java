package io.flowcut.workflows.upgrade;

import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Collection;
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

    /** Whether the JSON of a value has an added field, at any depth. */
    public static boolean inUse(@Nullable Object value) {
        if (value instanceof Record record) {
            return Arrays.stream(record.getClass().getRecordComponents()).anyMatch(field -> {
                Object part = value(field, record);
                return field.isAnnotationPresent(Added.class) ? !isDefault(part) : inUse(part);
            });
        }
        return (value instanceof Optional<?> optional && inUse(optional.orElse(null)))
                || (value instanceof Map<?, ?> map && inUse(map.values()))
                || (value instanceof Collection<?> all && all.stream().anyMatch(AddedFields::inUse));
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
