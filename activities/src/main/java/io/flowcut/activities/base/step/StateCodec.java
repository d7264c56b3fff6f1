package io.flowcut.activities.base.step;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.FieldSerializer;
import com.esotericsoftware.kryo.serializers.ImmutableCollectionsSerializers;
import com.esotericsoftware.kryo.serializers.MapSerializer;
import com.esotericsoftware.kryo.util.DefaultClassResolver;
import com.esotericsoftware.kryo.util.DefaultInstantiatorStrategy;
import com.esotericsoftware.kryo.util.MapReferenceResolver;
import java.io.OutputStream;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.objenesis.strategy.StdInstantiatorStrategy;

/**
 * Writes the state of an algorithm as it lies in memory, with its shared and circular references. It may consist of our own classes, arrays and the
 * usual collections, and holds no lambda. Only the same build can read it. Not thread-safe.
 */
final class StateCodec {
    /** The bytes come from a store, so they must not name just any class of the libraries. */
    private static final Pattern ALLOWED = Pattern.compile("\\[+[BSIJFDZ]|(\\[+L)?("
            + "io\\.flowcut\\.(activities|workflows|worker\\.(report|run))\\.[\\w.$]+"
            + "|java\\.util\\.(ArrayList|ArrayDeque|BitSet|Optional|(Hash|LinkedHash|Tree)(Map|Set))"
            + "|java\\.time\\.Instant"
            + "|org\\.apache\\.commons\\.codec\\.digest\\.PureJavaCrc32);?");

    private final Kryo kryo = new Kryo(new AllowedClasses(), new MapReferenceResolver()) {
        @Override
        @SuppressWarnings("rawtypes")
        protected Serializer<?> newDefaultSerializer(Class type) {
            FieldSerializer.FieldSerializerConfig config = new FieldSerializer.FieldSerializerConfig();
            // An inner class refers to its outer object by such a field.
            config.setIgnoreSyntheticFields(false);
            return new FieldSerializer<Object>(this, type, config) {
                @Override
                public void write(Kryo writer, Output out, Object value) {
                    if (value instanceof Checkpoint.Concurrent concurrent) {
                        concurrent.awaitBackgroundWork();
                    }
                    super.write(writer, out, value);
                }
            };
        }
    };

    StateCodec() {
        kryo.setClassLoader(StateCodec.class.getClassLoader());
        kryo.setRegistrationRequired(false);
        kryo.setOptimizedGenerics(false);
        kryo.setInstantiatorStrategy(new DefaultInstantiatorStrategy(new StdInstantiatorStrategy()));
        ImmutableCollectionsSerializers.registerSerializers(kryo);
        readAs(Collections.unmodifiableMap(new TreeMap<>()), LinkedHashMap::new);
        readAs(Collections.unmodifiableNavigableMap(new TreeMap<>()), TreeMap::new);
    }

    /** A read-only view cannot be filled. The records that have one wrap the plain map again when they are constructed. */
    private void readAs(Map<?, ?> view, Supplier<Map<Object, Object>> plain) {
        kryo.register(view.getClass(), new MapSerializer<Map<Object, Object>>() {
            @Override
            protected Map<Object, Object> create(
                    Kryo reader, Input in, Class<? extends Map<Object, Object>> type, int size) {
                return plain.get();
            }
        });
    }

    private static final class AllowedClasses extends DefaultClassResolver {
        @Override
        protected @Nullable Class<?> getTypeByName(String name) {
            if (!ALLOWED.matcher(name).matches()) {
                throw new KryoException("a checkpoint may not hold a " + name);
            }
            return super.getTypeByName(name);
        }
    }

    /** Writes nothing for the objects of this one's class, and reads them as this one. */
    void leaveOut(Object resource) {
        kryo.register(resource.getClass(), new Serializer<Object>() {
            @Override
            public void write(Kryo writer, Output out, Object value) {}

            @Override
            public Object read(Kryo reader, Input in, Class<?> type) {
                return resource;
            }
        });
    }

    void write(Object state, OutputStream target) {
        Output out = new Output(target);
        kryo.writeObject(out, state);
        out.flush();
    }

    /** @throws KryoException when the bytes are not of this build */
    <T> T read(byte[] state, Class<T> type) {
        return kryo.readObject(new Input(state), type);
    }
}
