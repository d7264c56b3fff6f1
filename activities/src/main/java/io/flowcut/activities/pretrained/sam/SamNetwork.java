package io.flowcut.activities.pretrained.sam;

import ai.djl.ndarray.NDArray;
import ai.djl.nn.Parameter;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.layers.Layer;
import io.flowcut.activities.layers.Pass;
import io.flowcut.activities.pretrained.sam.MaskDecoder.Drawn;
import io.flowcut.activities.pretrained.sam.Picture.Features;
import java.util.List;

/**
 * The parts of SAM 2 that single pictures need. Weights have the names that they have on the Hugging Face hub; those of the
 * memory of earlier frames are left out.
 */
final class SamNetwork extends Layer {
    /** Pixels along the side of a token of the coarse picture. */
    static final int TOKEN = 16;

    private final HieraBackbone backbone;
    private final FeaturePyramid pyramid;
    private final Parameter noMemory;
    private final PlaceEncoding places;
    private final PromptEncoder prompts;
    private final MaskDecoder decoder;

    /** @param config its config.json */
    SamNetwork(JsonNode config) {
        JsonNode vision = config.path("vision_config");
        int width = vision.path("fpn_hidden_size").asInt();
        backbone = part("vision_encoder.backbone", new HieraBackbone(vision.path("backbone_config")));
        pyramid = part("vision_encoder.neck", new FeaturePyramid(vision));
        noMemory = weight("no_memory_embedding", Start.constant(0), 1, 1, width);
        places = part("shared_image_embedding", new PlaceEncoding(width));
        prompts = part("prompt_encoder", new PromptEncoder(config.path("prompt_encoder_config")));
        decoder = part("mask_decoder", new MaskDecoder(config.path("mask_decoder_config")));
    }

    /** @param picture (1, 3, H, W), normalised */
    Features see(Pass pass, NDArray picture) {
        List<NDArray> levels = backbone.process(pass, picture);
        NDArray coarse = pyramid.level(pass, levels, 2);
        int side = Math.toIntExact(coarse.getShape().get(0));
        NDArray fine = pyramid.level(pass, levels, 0, decoder.fine()).expandDims(0);
        return new Features(
                coarse.reshape(side * side, -1).add(pass.exact(noMemory).squeeze(0)),
                places.grid(pass, side),
                Quarters.once(pyramid.level(pass, levels, 1, decoder.middle())),
                Quarters.twice(fine).squeeze(0));
    }

    /** @param asked with the same number of points, and either all or none with a mask */
    Drawn draw(Pass pass, Features picture, List<Prompt> asked) {
        int side = side(picture);
        return decoder.process(
                pass, picture, prompts.tokens(pass, asked, TOKEN * side), prompts.masks(pass, asked, side));
    }

    /** Height and width of the coarse picture. */
    static int side(Features picture) {
        return (int) Math.round(Math.sqrt((double) picture.coarse().getShape().get(0)));
    }
}
