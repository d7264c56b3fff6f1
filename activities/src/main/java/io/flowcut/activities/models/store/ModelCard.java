package io.flowcut.activities.models.store;

import static com.google.common.base.Preconditions.checkArgument;
import static io.flowcut.workflows.error.FlowCutException.missingModel;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.ModelUse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * What is known of a model: card.json in its folder. docs/models.md lists the keys, and what they are when they are left out.
 *
 * @param name of the model in the cache: letters, digits, dot, dash and underscore, at most 100
 * @param sha256 digest of the model file; absent only in folders that nothing vouches for
 * @param patch side of a token in pixels, at most 256; 0 for flow
 * @param dimension features of a token, at most 65536; 0 for flow
 * @param updates recurrent updates that are built into a flow model; 0 for features and where unknown
 * @param alike whether all tokens have so much in common that it must be taken away  before they are compared
 * @param detector what a detector finds; absent for all other kinds
 */
public record ModelCard(
        @JsonProperty(required = true) String name,
        @JsonProperty(required = true) Kind kind,
        @JsonUnwrapped Origin origin,
        @JsonProperty(required = true) String file,
        Optional<String> sha256,
        @JsonProperty(required = true) Precision precision,
        @JsonUnwrapped Input input,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) int patch,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) int dimension,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) int updates,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean alike,
        @JsonProperty(required = true) List<GoldenPair> goldens,
        Optional<DetectorCard> detector) {
    private static final int SCHEMA = 1;
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .addModule(new Jdk8Module())
            .defaultPropertyInclusion(
                    JsonInclude.Value.construct(JsonInclude.Include.NON_ABSENT, JsonInclude.Include.ALWAYS))
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
            .enable(SerializationFeature.INDENT_OUTPUT)
            .build();
    /** What a card need not say: images go in as numbers from 0 to 1. */
    private static final String DEFAULTS = """
            {"schema": 1, "architecture": "unknown", "source": "unknown", "licence": "unknown", "precision": "fp32",
             "mean": [0, 0, 0], "std": [1, 1, 1], "goldens": []}""";

    private static final int FLOW_MULTIPLE = 8;

    private static final int LARGEST_PATCH = 256;
    private static final int LARGEST_DIMENSION = 1 << 16;
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,99}");

    public ModelCard {
        goldens = List.copyOf(goldens);
        checkArgument(isName(name), "name: %s is not valid; allowed: %s", name, NAME);
        checkArgument(isName(file), "file: %s is not a file name in the folder", file);
        checkArgument(sha256.map(Sha256::isDigest).orElse(true), "sha256: not 64 lower-case hexadecimal digits");
        checkArgument(kind != Kind.FEATURES || (patch > 0 && dimension > 0), "patch and dimension must be at least 1");
        boolean described = (kind == Kind.DETECTOR) == detector.isPresent();
        checkArgument(described, "detector: a card has this key if its kind is detector, and only then");
        boolean inPython =
                kind == Kind.TRAINER || detector.flatMap(DetectorCard::packages).isPresent();
        checkArgument(
                inPython == file.equals(PythonSource.MAIN),
                "detector.packages: a card has this key if its file is model.py, and only then");
        boolean small = patch <= LARGEST_PATCH && dimension <= LARGEST_DIMENSION;
        checkArgument(small, "patch and dimension must be at most %s and %s", LARGEST_PATCH, LARGEST_DIMENSION);
        for (GoldenPair golden : goldens) {
            checkArgument(golden.inputs().size() == kind.images(), "goldens: one without %s inputs", kind.images());
        }
    }

    /** The card of a network in 32 bits that is no detector, as yet without a digest. */
    public static ModelCard of(
            String name, Kind kind, Origin origin, String file, Input input, int patch, int dimension) {
        Optional<String> sha256 = Optional.empty();
        Precision precision = Precision.FP32;
        Optional<DetectorCard> detector = Optional.empty();
        return new ModelCard(
                name, kind, origin, file, sha256, precision, input, patch, dimension, 0, false, List.of(), detector);
    }

    /** The card of a detector in Python, which gets the images as they are. */
    public static ModelCard inPython(String name, Origin origin, String sha256, DetectorCard detector) {
        return inPython(name, origin, sha256, Optional.of(detector));
    }

    public static ModelCard ofTrainer(String name, Origin origin, String sha256) {
        return inPython(name, origin, sha256, Optional.empty());
    }

    private static ModelCard inPython(String name, Origin origin, String sha256, Optional<DetectorCard> detector) {
        Input unchanged = new Input(List.of(0.0, 0.0, 0.0), List.of(1.0, 1.0, 1.0), 1, Optional.empty());
        return new ModelCard(
                name,
                detector.isPresent() ? Kind.DETECTOR : Kind.TRAINER,
                origin,
                PythonSource.MAIN,
                Optional.of(sha256),
                Precision.UNKNOWN,
                unchanged,
                0,
                0,
                0,
                false,
                List.of(),
                detector);
    }

    /**
     * Reads a card. Unknown keys are passed over, so that newer programs may add some.
     *
     * @param source names the card in messages
     * @throws FlowCutException of type MissingModel when it is none
     */
    public static ModelCard read(byte[] json, String source) {
        String cause;
        try {
            ObjectNode card = (ObjectNode) MAPPER.readTree(DEFAULTS);
            JsonNode given = MAPPER.readTree(json);
            card.put("multiple", Math.max(1, given.path("patch").asInt(FLOW_MULTIPLE)));
            given.properties().forEach(key -> card.set(key.getKey(), key.getValue()));
            if (card.path("schema").asInt() == SCHEMA) {
                return MAPPER.treeToValue(card, ModelCard.class);
            }
            cause = "schema " + card.path("schema") + "; this program reads " + SCHEMA;
        } catch (JsonMappingException e) {
            // What the records below say of their values comes as the cause.
            cause = e.getCause() == null ? e.getOriginalMessage() : e.getCause().getMessage();
        } catch (IOException e) {
            cause = "not JSON";
        }
        String line = String.valueOf(cause).lines().findFirst().orElse("");
        throw missingModel(source, "not a model card: " + line);
    }

    /** The card as JSON; reading it gives an equal one. */
    public byte[] json() {
        ObjectNode node = MAPPER.createObjectNode().put("schema", SCHEMA);
        node.setAll((ObjectNode) MAPPER.valueToTree(this));
        return (node.toPrettyString() + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /** Whether a text may name a model, or a file in its folder. */
    public static boolean isName(String text) {
        return NAME.matcher(text).matches();
    }

    /** This card under another name, with the digest that the file has, and with whether something vouched for it. */
    public ModelCard as(String otherName, String digest, boolean unverified) {
        Origin verdict = origin.with(origin.architecture, origin.licence, unverified);
        return copy(otherName, verdict, Optional.of(digest), input, alike);
    }

    /** What a result that the model is used for must say of it. */
    public ModelUse use(String digest, ModelFolder.Engine engine) {
        return new ModelUse(name, digest, engine.djlName(), precision.word(), origin.randomWeights());
    }

    /** This card with another description of its input. */
    public ModelCard with(Input other) {
        return copy(name, origin, sha256, other, alike);
    }

    /** This card for a network whose tokens are all alike. */
    public ModelCard withAlikeTokens() {
        return copy(name, origin, sha256, input, /* alike= */ true);
    }

    private ModelCard copy(String name, Origin origin, Optional<String> sha256, Input input, boolean alike) {
        return new ModelCard(
                name, kind, origin, file, sha256, precision, input, patch, dimension, updates, alike, goldens,
                detector);
    }

    /** What a model computes. */
    public enum Kind {
        /** Two images (B, 3, H, W) in, flow (B, 2, H, W) in pixels from the first to the second out. */
        FLOW,
        /** An image (B, 3, H, W) in; token features (B, N, D) in row-major order of the grid, or (B, D, h, w), out. */
        FEATURES,
        /** An image and prompts for an object in; its mask out. */
        OUTLINE,
        /** An image or a phrase in; its embedding out, in a space that both share. */
        CLASSES,
        /** An image in; its objects out, each with a class, a score, and a box or a mask. */
        DETECTOR,
        /** A file in Python that trains a detector, and is not known to detect anything by itself. */
        TRAINER,
        /** Weights that a training starts from. They are not run as they are. */
        TRAINING,
        /** The cues of a frame (1, 16, H, W) in, its foreground (1, 1, H, W) out. Only the shipped one is used. */
        FUSION,
        /** An image and its tokens in, the scores and masks of its instances out. Only the shipped one is used. */
        INSTANCES;

        /** Images that a model takes at a time. */
        public int images() {
            return this == FLOW ? 2 : 1;
        }

        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The numbers that a model computes with. Inputs and outputs are float32 in every case. */
    public enum Precision {
        FP32,
        FP16,
        BF16,
        /** Matrix products of eight-bit integers, quantised as the network runs. */
        INT8,
        /** That of a model in Python, which chooses for itself. */
        UNKNOWN;

        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Where a model comes from.
     *
     * @param architecture name in the library that defines it, such as vit_small_patch8_224.dino
     * @param source where the weights come from, in words or as a URL
     * @param licence of the weights; SPDX identifier where there is one
     * @param weightsSha256 digest of the checkpoint that was exported, where it is known
     * @param randomSeed present for random weights, which compute nothing useful and exist to test and to time
     * @param unverified true when the model was accepted although no digest vouched for it
     */
    public record Origin(
            @JsonProperty(required = true) String architecture,
            @JsonProperty(required = true) String source,
            @JsonProperty(required = true) String licence,
            Optional<String> weightsSha256,
            @JsonProperty("seed") OptionalLong randomSeed,
            boolean unverified) {
        /** Of a file that says nothing of itself. */
        public static Origin unknown(String source) {
            return new Origin("unknown", source, "unknown", Optional.empty(), OptionalLong.empty(), false);
        }

        public Origin with(String architecture, String licence, boolean unverified) {
            return new Origin(architecture, source, licence, weightsSha256, randomSeed, unverified);
        }

        @JsonProperty
        boolean randomWeights() {
            return randomSeed.isPresent();
        }
    }

    /**
     * What a model takes: float32 images (B, 3, H, W), red first, of any size that is a multiple of {@code multiple}
     * unless a fixed size is given. A grey level v in [0, 255] of channel c goes in as {@code (v / 255 - mean[c]) /
     * std[c]}; a mean and deviation of 0.5 thus give [-1, 1].
     *
     * @param mean one number a channel, of images scaled to [0, 1]
     * @param std one number a channel, not 0
     * @param multiple H and W must be multiples of this, at most 1024; 1 when the model pads by itself
     * @param fixedSize the only size that the model takes, when it takes only one; at most 8192 each way. Such a model gets
     *     one image, or one pair, at a time
     */
    public record Input(
            @JsonProperty(required = true) List<Double> mean,
            @JsonProperty(required = true) List<Double> std,
            @JsonProperty(required = true) int multiple,
            Optional<ImageSize> fixedSize) {
        /** The mean and deviation of ImageNet, which DINO's models were trained with. */
        public static final List<Double> IMAGENET_MEAN = List.of(0.485, 0.456, 0.406);

        public static final List<Double> IMAGENET_STD = List.of(0.229, 0.224, 0.225);
        /** As mean and as deviation: images in [-1, 1], which RAFT was trained with. */
        public static final List<Double> SYMMETRIC = List.of(0.5, 0.5, 0.5);

        private static final int LARGEST_SIDE = 8192;
        private static final int LARGEST_MULTIPLE = 1024;

        public Input {
            mean = List.copyOf(mean);
            std = List.copyOf(std);
            checkArgument(mean.size() == 3 && std.size() == 3, "mean and std must have 3 numbers each");
            checkArgument(std.stream().allMatch(deviation -> deviation > 0), "std must be above 0: %s", std);
            boolean allowed = multiple >= 1 && multiple <= LARGEST_MULTIPLE;
            checkArgument(allowed, "multiple must be from 1 to %s: %s", LARGEST_MULTIPLE, multiple);
            fixedSize.ifPresent(size -> {
                int longer = Math.max(size.height(), size.width());
                checkArgument(longer <= LARGEST_SIDE, "fixedSize must be at most %s each way: %s", LARGEST_SIDE, size);
            });
        }

        /** This input with another normalisation. */
        public Input normalised(List<Double> otherMean, List<Double> otherStd) {
            return new Input(otherMean, otherStd, multiple, fixedSize);
        }
    }

    /**
     * Inputs and the output that the exporting program computed from them.
     *
     * @param inputs float32 .npy files in the model's folder, one an input, normalised already
     * @param tolerance largest allowed difference over the largest magnitude in the output
     */
    public record GoldenPair(List<String> inputs, String output, double tolerance) {
        public GoldenPair {
            inputs = List.copyOf(inputs);
            checkArgument(tolerance > 0, "tolerance must be above 0: %s", tolerance);
        }
    }
}
