package io.flowcut.activities.label;

import com.google.common.collect.Iterables;
import io.flowcut.workflows.video.VideoResult;
import java.util.Collections;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rows that a batch of videos gives to one table, from a position on that another attempt may have reached. Not thread-safe. */
final class BatchRows<T> implements Iterator<T>, AutoCloseable {
    private final Position position;
    private final Iterator<VideoResult> videos;
    private final Source<T> source;

    private @Nullable Stream<Entry<T>> open;
    private Iterator<Entry<T>> entries = Collections.emptyIterator();
    private @Nullable Entry<T> entry;
    private Iterator<T> rows = Collections.emptyIterator();

    /**
     * The rows that are read together, such as those of a track.
     *
     * @param finished is run once, after the last of them
     */
    record Entry<T>(Iterable<T> rows, Runnable finished) {}

    interface Source<T> {
        /** The entries of a video after so many. */
        Stream<Entry<T>> open(VideoResult video, int first);
    }

    /** Where the next row is. A checkpoint can hold it. */
    static final class Position {
        private int video;
        private int entry;
        private int row;
        private final long[] rowsOfVideos;

        Position(int videos) {
            rowsOfVideos = new long[videos];
        }

        /** The number of videos whose rows were all taken. */
        int finishedVideos() {
            return video;
        }

        long rowsOf(int number) {
            return rowsOfVideos[number];
        }
    }

    /**
     * @param position moves with each row
     * @param videos those that it has not finished
     */
    BatchRows(Position position, Iterable<VideoResult> videos, Source<T> source) {
        this.position = position;
        this.videos = videos.iterator();
        this.source = source;
    }

    @Override
    public boolean hasNext() {
        while (!rows.hasNext()) {
            if (entry != null) {
                entry.finished().run();
                entry = null;
                position.entry++;
                position.row = 0;
            } else if (entries.hasNext()) {
                entry = entries.next();
                rows = Iterables.skip(entry.rows(), position.row).iterator();
            } else if (open != null) {
                close();
                position.video++;
                position.entry = 0;
            } else if (videos.hasNext()) {
                open = source.open(videos.next(), position.entry);
                entries = open.iterator();
            } else {
                return false;
            }
        }
        return true;
    }

    @Override
    public T next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        position.row++;
        position.rowsOfVideos[position.video]++;
        return rows.next();
    }

    @Override
    public void close() {
        if (open != null) {
            open.close();
        }
        open = null;
        entries = Collections.emptyIterator();
    }
}
