package io.flowcut.activities.collection;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.google.common.base.Suppliers;
import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import com.google.common.collect.Streams;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.formats.export.YouTubeVisWriter;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.commons.lang3.StringUtils;
import org.apache.commons.lang3.function.FailableSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Goes once through annotations.json or segments.json. Such a file has all its entries and then all annotations, each in the order of the videos. So it
 * is read at two places, and only one video is in memory.
 */
final class VisEntries implements AutoCloseable {
    /**
     * A video, a part of a long one, or a segment.
     *
     * @param frames of a segment
     * @param firstFrame of a part
     * @param wholeLength of the video, if its parts leave frames out; otherwise 0
     */
    record Clip(long id, List<String> fileNames, @Nullable List<Integer> frames, int firstFrame, int wholeLength) {
        private boolean isOf(String video) {
            return fileNames.get(0).startsWith(video + "/");
        }
    }

    /** The lists have a value for each frame of its clip. */
    record Annotation(
            long videoId,
            int categoryId,
            double score,
            int trackId,
            int parentTrackId,
            @Nullable Double classScore,
            List<YouTubeVisWriter.@Nullable RunLengths> segmentations,
            @Nullable List<@Nullable Double> maskScores,
            @Nullable Set<Integer> filledFrames) {}

    record Annotated(Clip clip, List<Annotation> annotations) {}

    private record Category(String name) {}

    private final FileSystem files;
    private final Location file;
    private final List<JsonParser> opened = new ArrayList<>();
    private final Supplier<PeekingIterator<Clip>> clips = Suppliers.memoize(() -> array("videos", Clip.class));
    private final Supplier<PeekingIterator<Annotation>> annotations =
            Suppliers.memoize(() -> array("annotations", Annotation.class));

    VisEntries(FileSystem files, Location file) {
        this.files = files;
        this.file = file;
    }

    List<String> classes() {
        return Streams.stream(array("categories", Category.class))
                .map(Category::name)
                .toList();
    }

    /**
     * The next entries of a video, which may be none.
     *
     * @param before the videos that lie before it, and whose entries are passed over
     */
    List<Annotated> of(String video, Predicate<String> before) {
        PeekingIterator<Clip> rest = clips.get();
        while (rest.hasNext()
                && before.test(
                        StringUtils.substringBefore(next(rest).fileNames().get(0), "/"))) {
            rest.next();
        }
        List<Annotated> own = new ArrayList<>();
        while (rest.hasNext() && next(rest).isOf(video)) {
            Clip clip = Objects.requireNonNull(rest.next());
            own.add(new Annotated(clip, annotationsOf(clip)));
        }
        return own;
    }

    private List<Annotation> annotationsOf(Clip clip) {
        PeekingIterator<Annotation> rest = annotations.get();
        List<Annotation> own = new ArrayList<>();
        while (rest.hasNext() && next(rest).videoId() <= clip.id()) {
            Annotation annotation = Objects.requireNonNull(rest.next());
            if (annotation.videoId() == clip.id()) {
                own.add(annotation);
            }
        }
        return own;
    }

    private static <T> T next(PeekingIterator<T> rest) {
        return Objects.requireNonNull(rest.peek());
    }

    private <T> PeekingIterator<T> array(String field, Class<T> type) {
        JsonParser parser = reading(() -> openAt(field));
        return Iterators.peekingIterator(new AbstractIterator<>() {
            @Override
            protected @Nullable T computeNext() {
                boolean more = reading(parser::nextToken) == JsonToken.START_OBJECT;
                return more ? reading(() -> parser.readValueAs(type)) : endOfData();
            }
        });
    }

    private JsonParser openAt(String field) throws IOException {
        JsonParser parser = YouTubeVisWriter.ELEMENTS.createParser(
                files.open(file).orElseThrow(() -> FlowCutException.badInput(file, "no such file")));
        opened.add(parser);
        parser.nextToken();
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            parser.nextToken();
            if (name.equals(field)) {
                return parser;
            }
            parser.skipChildren();
        }
        throw FlowCutException.badInput(file, "has no " + field);
    }

    private <T> T reading(FailableSupplier<T, IOException> work) {
        try {
            return work.get();
        } catch (JsonProcessingException e) {
            throw FlowCutException.badInput(file, "is damaged: " + FlowCutException.oneLine(e.getOriginalMessage()));
        } catch (IOException e) {
            throw FlowCutException.storage(file, "cannot be read: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        for (JsonParser parser : opened) {
            try {
                parser.close();
            } catch (IOException e) {
                throw FlowCutException.storage(file, "cannot be closed: " + e.getMessage(), e);
            }
        }
    }
}
