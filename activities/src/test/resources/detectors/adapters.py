"""Saves a tiny random checkpoint for each adapter, and what its library's own post-processing finds with it.

python adapters.py FOLDER
"""

import json
import os
import string
import sys
from pathlib import Path
from unittest import mock

os.environ["HF_HUB_OFFLINE"] = "1"
os.environ["YOLO_OFFLINE"] = "true"

import numpy as np
import torch
import transformers as tf
from PIL import Image
from pycocotools import mask as coco
from ultralytics import YOLO

OUT = Path(sys.argv[1])
CLASSES = ["person", "traffic light", "cab"]
LABELS = {"id2label": dict(enumerate(CLASSES)), "label2id": {name: index for index, name in enumerate(CLASSES)}}
THRESHOLD = 0.05
TINY = {"hidden_size": 32, "intermediate_size": 32, "num_hidden_layers": 1, "num_attention_heads": 2}
SWIN = {"embed_dim": 8, "depths": [1, 1, 1, 1], "num_heads": [1, 1, 1, 1], "window_size": 4}


def draw_images():
    """Two images of coloured blocks. They are not square, so that exchanged sides show."""
    random = np.random.default_rng(0)
    images = [Image.fromarray(random.integers(0, 256, (6, 10, 3), np.uint8)).resize((160, 96), 0) for _ in range(2)]
    for index, image in enumerate(images):
        image.save(OUT / f"{index}.png")
    return images


def found(boxes, scores, names, masks=None):
    objects = []
    for index, name in enumerate(names):
        one = {"box": [float(edge) for edge in boxes[index]], "score": float(scores[index]), "name": name}
        if masks is not None:
            runs = coco.encode(np.asfortranarray(masks[index].numpy().astype(np.uint8)))
            one["mask"] = {"size": runs["size"], "counts": runs["counts"].decode()}
        objects.append(one)
    return objects


def save(name, network, processor):
    network.eval().save_pretrained(OUT / name)
    processor.save_pretrained(OUT / name)


def clip_tokenizer(length):
    letters = [*string.ascii_lowercase, *(letter + "</w>" for letter in string.ascii_lowercase)]
    tokens = ["!", *letters, "<|startoftext|>", "<|endoftext|>"]
    vocabulary = {token: index for index, token in enumerate(tokens)}
    return tf.CLIPTokenizer(vocab=vocabulary, merges=[], pad_token="!", model_max_length=length)


def clip_text(length):
    return {**TINY, "vocab_size": 55, "max_position_embeddings": length, "bos_token_id": 53, "eos_token_id": 54}


def yolos(images):
    config = tf.YolosConfig(**TINY, **LABELS, image_size=[64, 96], num_detection_tokens=8, initializer_range=0.2)
    network = tf.YolosForObjectDetection(config)
    torch.nn.init.normal_(network.vit.embeddings.detection_tokens)
    processor = tf.YolosImageProcessor(size={"shortest_edge": 64, "longest_edge": 128})
    save("yolos", network, processor)
    for image in images:
        outputs = network(**processor(images=image, return_tensors="pt"))
        [one] = processor.post_process_object_detection(outputs, THRESHOLD, [image.size[::-1]])
        yield found(one["boxes"], one["scores"], [CLASSES[label] for label in one["labels"]])


def owlv2(images):
    vision = {**TINY, "image_size": 64, "patch_size": 16}
    config = tf.Owlv2Config(text_config=clip_text(16), vision_config=vision, projection_dim=32)
    network = tf.Owlv2ForObjectDetection(config)
    for head in (network.box_head, network.class_head):
        for weight in head.parameters():
            torch.nn.init.normal_(weight, std=0.1)
    processor = tf.Owlv2Processor(tf.Owlv2ImageProcessor(size={"height": 64, "width": 64}), clip_tokenizer(16))
    save("owlv2", network, processor)
    for image in images:
        outputs = network(**processor(images=image, text=[CLASSES], return_tensors="pt"))
        [one] = processor.post_process_grounded_object_detection(outputs, THRESHOLD, [image.size[::-1]], [CLASSES])
        yield found(one["boxes"], one["scores"], one["text_labels"])


def grounding_dino(images):
    # The network knows the special tokens by the numbers that they have in BERT.
    tokens = [f"[unused{index}]" for index in range(1100)]
    tokens[0], tokens[1012], tokens[1029] = "[PAD]", ".", "?"
    tokens[100:104] = "[UNK]", "[CLS]", "[SEP]", "[MASK]"
    tokens[1050:1054] = "person", "traffic", "light", "cab"
    tokenizer = tf.BertTokenizer(vocab={token: index for index, token in enumerate(tokens)})
    config = tf.GroundingDinoConfig(
        backbone_config=tf.SwinConfig(**SWIN, out_indices=[2, 3, 4]),
        text_config={**TINY, "model_type": "bert", "vocab_size": len(tokens)},
        d_model=32,
        encoder_layers=1,
        decoder_layers=2,
        encoder_ffn_dim=32,
        decoder_ffn_dim=32,
        encoder_attention_heads=2,
        decoder_attention_heads=2,
        num_queries=12,
    )
    network = tf.GroundingDinoForObjectDetection(config)
    # Otherwise every score would round to 1.
    network.model.decoder.layer_norm.weight.fill_(0.1)
    network.model.query_position_embeddings.weight.normal_()
    size = {"shortest_edge": 96, "longest_edge": 160}
    processor = tf.GroundingDinoProcessor(tf.GroundingDinoImageProcessor(size=size), tokenizer)
    save("grounding-dino", network, processor)
    for image in images:
        inputs = processor(images=image, text=[CLASSES], return_tensors="pt")
        outputs = network(**inputs)
        [one] = processor.post_process_grounded_object_detection(
            outputs, threshold=THRESHOLD, target_sizes=[image.size[::-1]]
        )
        assert len(one["scores"]) == config.num_queries
        best = []
        for logits in outputs.logits[0]:
            words = [tokens[token] for token in inputs.input_ids[0][logits[: inputs.input_ids.shape[1]].argsort()]]
            best.append([name for word in words for name in CLASSES if word in name.split()][-1])
        yield found(one["boxes"], one["scores"], best)


def mask2former(images):
    config = tf.Mask2FormerConfig(
        backbone_config=tf.SwinConfig(**SWIN, out_indices=[1, 2, 3, 4]),
        **LABELS,
        feature_size=32,
        mask_feature_size=32,
        hidden_dim=32,
        encoder_feedforward_dim=32,
        dim_feedforward=32,
        encoder_layers=1,
        decoder_layers=2,
        num_attention_heads=2,
        num_queries=8,
        init_std=0.2,
    )
    network = tf.Mask2FormerForUniversalSegmentation(config)
    processor = tf.Mask2FormerImageProcessor(size={"height": 128, "width": 128})
    save("mask2former", network, processor)
    interpolate = torch.nn.functional.interpolate

    def to_image(masks, size, **options):
        """The library enlarges the logits to 384x384, but the model's makers to the size of the image."""
        return interpolate(masks, images[0].size[::-1], **options)

    for image in images:
        outputs = network(**processor(images=image, return_tensors="pt"))
        with mock.patch("torch.nn.functional.interpolate", to_image):
            [one] = processor.post_process_instance_segmentation(
                outputs, THRESHOLD, target_sizes=[image.size[::-1]], return_binary_maps=True
            )
        segments = one["segments_info"]
        names = [CLASSES[segment["label_id"]] for segment in segments]
        yield found([[]] * len(names), [segment["score"] for segment in segments], names, one["segmentation"])


def sam3_config(width=32):
    layers = {"hidden_size": width, "num_layers": 1, "num_attention_heads": 2, "intermediate_size": 32}
    backbone = {**TINY, "image_size": 112, "pretrain_image_size": 112, "window_size": 4, "global_attn_indexes": [0]}
    return tf.Sam3Config(
        vision_config={"backbone_config": tf.Sam3ViTConfig(**backbone), "fpn_hidden_size": width},
        text_config={**clip_text(32), "projection_dim": 32},
        geometry_encoder_config=layers,
        detr_encoder_config=layers,
        detr_decoder_config={**layers, "num_queries": 4},
        mask_decoder_config={"hidden_size": width, "num_attention_heads": 2},
        initializer_range=0.2,
    )


def sam3(images):
    network = tf.Sam3Model(sam3_config())
    processor = tf.Sam3Processor(tf.Sam3ImageProcessor(size={"height": 112, "width": 112}), clip_tokenizer(32))
    save("sam3", network, processor)
    for image in images:
        objects = []
        for name in CLASSES:
            outputs = network(**processor(images=image, text=name, return_tensors="pt"))
            [one] = processor.post_process_instance_segmentation(outputs, THRESHOLD, target_sizes=[image.size[::-1]])
            objects += found(one["boxes"], one["scores"], [name] * len(one["scores"]), one["masks"])
        yield objects


def sam3_video(images):
    """The two images are consecutive frames. Random weights pass only low thresholds."""
    # The memory has 64 channels, and the width must be a multiple of that.
    detector = sam3_config(width=128)
    tracker = tf.Sam3TrackerVideoConfig(
        vision_config=detector.vision_config.to_dict(),
        prompt_encoder_config={"hidden_size": 128},
        mask_decoder_config={"hidden_size": 128, "mlp_dim": 32, "num_attention_heads": 2, "iou_head_hidden_dim": 32},
        memory_attention_hidden_size=128,
        memory_attention_num_layers=1,
        memory_attention_feed_forward_hidden_size=32,
        memory_encoder_hidden_size=128,
        mask_downsampler_embed_dim=128,
        memory_fuser_embed_dim=128,
        memory_fuser_intermediate_dim=32,
        initializer_range=0.2,
        image_size=112,
    )
    config = tf.Sam3VideoConfig(
        detector_config=detector,
        tracker_config=tracker,
        low_res_mask_size=32,
        score_threshold_detection=THRESHOLD,
        new_det_thresh=THRESHOLD,
        det_nms_thresh=0.9,
    )
    network = tf.Sam3VideoModel(config)
    with torch.no_grad():
        # The tracker then takes its objects for visible.
        network.tracker_model.mask_decoder.pred_obj_score_head.proj_out.bias.fill_(10)
    size = {"height": 112, "width": 112}
    processor = tf.Sam3VideoProcessor(
        tf.Sam3ImageProcessor(size=size), tf.Sam2VideoVideoProcessor(size=size), clip_tokenizer(32)
    )
    save("sam3_video", network, processor)
    session = processor.add_text_prompt(processor.init_video_session(video=images), CLASSES)
    for outputs in network.propagate_in_video_iterator(session):
        one = processor.postprocess_outputs(session, outputs)
        numbers = one["object_ids"].tolist()
        names = [session.prompts[session.obj_id_to_prompt_id[number]] for number in numbers]
        objects = found(one["boxes"], one["scores"], names, one["masks"])
        yield [{**tracked, "identity": number} for tracked, number in zip(objects, numbers, strict=True)]


def yolo(name, images):
    model = YOLO(f"{name}.yaml")
    network = model.model
    network.names = {index: f"class {index}" for index in range(80)}
    # As it is initialised, the network ignores its input, and gives no score above the threshold.
    for layer in network.modules():
        if isinstance(layer, torch.nn.BatchNorm2d):
            layer.momentum = 1
    pixels = torch.tensor(np.stack([image.resize((640, 384)) for image in images]))
    network.train()(pixels.permute(0, 3, 1, 2) / 255)
    for branch in network.model[-1].cv3:
        branch[-1].bias.fill_(-5)
    model.save(OUT / f"{name}.pt")
    for image in images:
        saved = YOLO(OUT / f"{name}.pt")
        [one] = saved.predict(image, conf=THRESHOLD, max_det=30_000, retina_masks=True, verbose=False)
        names = [one.names[int(label)] for label in one.boxes.cls]
        yield found(one.boxes.xyxy, one.boxes.conf, names, one.masks.data if one.masks else None)


def main():
    images = draw_images()
    checkpoints = {
        "yolos": yolos(images),
        "owlv2": owlv2(images),
        "grounding-dino": grounding_dino(images),
        "mask2former": mask2former(images),
        "sam3": sam3(images),
        "sam3_video": sam3_video(images),
        "yolo11n.pt": yolo("yolo11n", images),
        "yolo11n-seg.pt": yolo("yolo11n-seg", images),
    }
    for name, results in checkpoints.items():
        torch.manual_seed(0)
        with torch.no_grad():
            (OUT / f"{name}.json").write_text(json.dumps(list(results)))


if __name__ == "__main__":
    main()
