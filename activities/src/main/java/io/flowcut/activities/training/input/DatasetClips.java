package io.flowcut.activities.training.input;

import io.flowcut.activities.base.random.SeededRandom;
import io.flowcut.activities.base.step.ReadAhead;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.models.objectness.PatchDescriptors;
import io.flowcut.activities.models.trained.ClipSource;
import io.flowcut.activities.models.trained.ClipSource.TrainingClip;
import io.flowcut.activities.models.trained.WholeFrame;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import io.flowcut.activities.training.input.ClipCanvas.ClipPlacement;
import io.flowcut.activities.training.input.ClipCanvas.ColourChange;
import io.flowcut.activities.training.input.Examples.Example;
import io.flowcut.workflows.config.AugmentationConfig;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Clips of an assembled dataset's segments or single frames, augmented: mirrored, resized and cropped, with objects of another segment
 * pasted in (G. Ghiasi et al., "Simple Copy-Paste is a Strong Data Augmentation Method for Instance Segmentation", CVPR
 * 2021) and colours changed, everything alike in all frames of a clip. Not thread-safe.
 */
public final class DatasetClips implements ClipSource {
    /** To be raised when the same dataset and settings give other clips. */
    private static final int VERSION = 1;

    /** Frames whose objects make the crowds of one image. */
    private static final int DONORS = 6;

    /** They come from so many frames across the dataset, since the first use of each costs a seek in a video. */
    private static final int DONOR_POOL = 512;

    private static final int SMALL_DATASET = 2000;

    private static final long ORDER = 1;
    private static final long AUGMENTATION = 2;

    private final AssembledDataset dataset;
    private final Examples examples;
    private final List<String> classes;
    private final String digest;
    private final DatasetFrames frames;
    private final NetworkConfig inference;
    private final AugmentationConfig augmentation;
    private final long seed;
    private final int clipFrames;
    private final boolean descriptors;
    private final int height;
    private final int width;
    private final ReadAhead<TrainingClip> ahead;
    private long orderedEpoch = -1;
    private boolean decoded;
    private int[] order = new int[0];

    private DatasetClips(
            AssembledDataset dataset,
            TrainingConfig config,
            Storage storage,
            ObjectnessNetwork objectness,
            long cacheBytes) {
        this.dataset = dataset;
        DatasetSide train = dataset.train();
        examples = config.network().exportsGraph() ? new SingleFrames(train) : Examples.segments(train);
        classes = train.classes();
        inference = config.network().predictsBoxes() ? InputSize.of(config.network(), examples) : config.network();
        augmentation = config.augmentation()
                .zoomed((double) inference.width() / config.network().width());
        seed = config.loop().seed();
        clipFrames = config.loop().clipFrames();
        descriptors = config.network().look();
        height = config.network().height();
        width = config.network().width();
        digest = StepKey.of("clips", VERSION)
                .input(dataset.digest())
                .input(clipFrames + " frames, seed " + seed)
                .config(config.network())
                .config(augmentation)
                .hex();
        frames = new DatasetFrames(
                storage,
                descriptors ? Optional.of(objectness) : Optional.empty(),
                (int) Math.ceil(width * augmentation.scaleMax()),
                (int) Math.ceil(height * augmentation.scaleMax()),
                cacheBytes);
        ahead = new ReadAhead<>(
                "flowcut-clips", this::make, 1, 2 * config.loop().batch());
    }

    /**
     * Opens the training side of a dataset; clips are read ahead on another thread.
     *
     * @param uri what {@code flowcut dataset assemble} wrote: a path, a {@code file:} URI or {@code s3://bucket/prefix}
     * @throws FlowCutException of type BadInput when it is no dataset or has no segments, Config when clips are to be
     *     longer than its segments
     */
    public static DatasetClips open(String uri, TrainingConfig config, Storage storage, ObjectnessNetwork objectness) {
        return open(uri, config, storage, objectness, Runtime.getRuntime().maxMemory() / 8);
    }

    /** The same with a limit to the bytes of frames that are kept. */
    static DatasetClips open(
            String uri, TrainingConfig config, Storage storage, ObjectnessNetwork objectness, long cacheBytes) {
        AssembledDataset dataset = AssembledDataset.open(uri, storage);
        try {
            DatasetClips clips = new DatasetClips(dataset, config, storage, objectness, cacheBytes);
            int length = clips.examples.get(0).frames().size();
            if (clips.clipFrames > length) {
                throw Settings.invalid(
                        "training.clipFrames",
                        clips.clipFrames,
                        "1 to " + length + ", the frames of a segment of " + uri);
            }
            return clips;
        } catch (RuntimeException e) {
            dataset.close();
            throw e;
        }
    }

    @Override
    public int size() {
        return examples.size();
    }

    @Override
    public String digest() {
        return digest;
    }

    @Override
    public List<String> classes() {
        return classes;
    }

    @Override
    public NetworkConfig inference(NetworkConfig network) {
        return inference;
    }

    @Override
    public TrainingClip clip(long position) {
        return ahead.get(position);
    }

    @Override
    public List<WholeFrame> labelledFrames(int most) {
        return choice().labelled(most);
    }

    @Override
    public List<WholeFrame> unlabelledFrames(int most) {
        return choice().unlabelled(most);
    }

    private WholeFrameChoice choice() {
        return new WholeFrameChoice(
                dataset.videos().values().stream()
                        .filter(video -> !video.split().equals("val"))
                        .toList(),
                examples,
                frames);
    }

    private TrainingClip make(long position) {
        decodeSmallDataset();
        Example host = examples.get(index(position));
        SeededRandom random = random(AUGMENTATION, position);
        ClipCanvas canvas = new ClipCanvas(clipFrames, height, width);
        int first = firstFrame(random, host);
        canvas.place(pictures(host, first), host.objects(), first, ClipPlacement.random(random, augmentation));
        if (random.uniform() < augmentation.copyPaste()) {
            if (inference.predictsBoxes()) {
                List<CrowdPaste.Donor> donors =
                        Stream.generate(() -> donor(random)).limit(DONORS).toList();
                new CrowdPaste(donors, random).paste(canvas, width, height);
            } else {
                paste(canvas, random);
            }
        }
        ColourChange colours = ColourChange.random(random, augmentation.colour());
        if (augmentation.colour() > 0) {
            canvas.change(colours);
        }
        return canvas.clip(host.complete());
    }

    /** A training reads most frames of a small dataset, and decoding them in order is much faster than seeking each. */
    private void decodeSmallDataset() {
        if (!decoded && inference.predictsBoxes() && size() <= SMALL_DATASET) {
            for (int i = 0; i < size(); i++) {
                Example example = examples.get(i);
                frames.read(example.video(), example.frames().get(0));
            }
        }
        decoded = true;
    }

    private int index(long position) {
        long epoch = position / size();
        if (epoch != orderedEpoch) {
            order = random(ORDER, epoch).permutation(size());
            orderedEpoch = epoch;
        }
        return order[(int) (position % size())];
    }

    /** Random numbers of an epoch's order or of a clip's augmentation, a function of the seed and its number. */
    private SeededRandom random(long purpose, long number) {
        return new SeededRandom(mixed(mixed(mixed(seed) + purpose) + number));
    }

    /** Stafford's variant 13 of the finalizer of MurmurHash3. */
    private static long mixed(long value) {
        long bits = (value ^ value >>> 30) * 0xbf58476d1ce4e5b9L;
        bits = (bits ^ bits >>> 27) * 0x94d049bb133111ebL;
        return bits ^ bits >>> 31;
    }

    /** Of a segment that is longer than a clip, a random part. */
    private int firstFrame(SeededRandom random, Example segment) {
        int length = segment.frames().size();
        int first = random.integer(Math.max(1, length - clipFrames + 1));
        if (length < clipFrames) {
            throw FlowCutException.badInput(
                    dataset.toString(), "a segment of " + length + " frames among longer ones; assemble it again");
        }
        return first;
    }

    private ClipCanvas.Pictures pictures(Example segment, int first) {
        List<byte[]> pictures = new ArrayList<>(clipFrames);
        List<PatchDescriptors> allDescriptors = new ArrayList<>();
        for (int frame : segment.frames().subList(first, first + clipFrames)) {
            pictures.add(frames.read(segment.video(), frame));
            if (descriptors) {
                allDescriptors.add(frames.descriptors(segment.video(), frame));
            }
        }
        return new ClipCanvas.Pictures(
                pictures,
                frames.width(segment.video()),
                frames.height(segment.video()),
                allDescriptors,
                segment.video().ignored());
    }

    private CrowdPaste.Donor donor(SeededRandom random) {
        int pool = Math.min(DONOR_POOL, size());
        Example donor = examples.spread(random.integer(pool), pool);
        DatasetVideo video = donor.video();
        RgbImage image = new RgbImage(
                frames.width(video),
                frames.height(video),
                frames.read(video, donor.frames().get(0)));
        return new CrowdPaste.Donor(image, donor.objects(), (double) width / image.width() * image.height() / height);
    }

    private void paste(ClipCanvas canvas, SeededRandom random) {
        Example donor = examples.get(random.integer(size()));
        int first = firstFrame(random, donor);
        List<Segment.SegmentObject> all = donor.objects();
        int sure = random.integer(all.size());
        List<Segment.SegmentObject> chosen = new ArrayList<>();
        for (int k = 0; k < all.size(); k++) {
            if (random.uniform() < 0.5 || k == sure) {
                chosen.add(all.get(k));
            }
        }
        canvas.paste(pictures(donor, first), chosen, first, ClipPlacement.random(random, augmentation));
    }

    @Override
    public void close() {
        ahead.close();
        frames.close();
        dataset.close();
    }
}
