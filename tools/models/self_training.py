"""The rounds of self-training: from pseudo-labels to the heads for objectness and instance embeddings."""

from pathlib import Path
from typing import NamedTuple

import numpy as np
from torch import Tensor

import cut_outs
import instance_embeddings
import objectness
from composites import Composer, Material
from context import Context
from crowds import Crowd, Herd
from dinov2 import Dinov2
from export_shipped import Heads
from patch_head import PatchHead
from shots import Frame, Shot, spread

# The frames of each shot that the heads learn from, and how many times as many are searched for whole objects.
FRAMES = 3
SEARCHED = 3
# The composites of a round, and those of the heads that ship.
COMPOSITES = 300
LAST_COMPOSITES = 700
# How many of them the objectness head sees. More would make it worse on real frames.
FOR_OBJECTNESS = 140
# Real frames show large objects better than composites do, so the embedding head sees each so many times as often.
REAL_WEIGHT = 2
OBJECTNESS_STEPS = 800
EMBEDDING_STEPS = 1500
# The context makes the last objectness head quick to learn. More steps or more dropout give it more false objects.
LAST_STEPS, LAST_DROPOUT = 400, 0.4
# Training shows objects more often than their share, so the logits are lowered. Furniture would get tracks otherwise.
BIAS = -0.4
# The instance network has seen the crowds of lower seeds, so its context would be too sure of them.
LAST_SEEDS = 100_000


class Round(NamedTuple):
    objectness: PatchHead
    embeddings: PatchHead
    material: Material


def learn(shots: list[Shot], labels: Path, backbone: Dinov2) -> Round:
    """labels is an output of flowcut label for the shots."""
    sampled = [(shot, frame) for shot in shots for frame in spread(shot.frames(labels), FRAMES * SEARCHED)]
    shown = np.s_[SEARCHED // 2 :: SEARCHED]
    tokens = [backbone.tokens(frame.image, *objectness.grid(frame.image)) for _, frame in sampled[shown]]
    real = checked_examples(sampled[shown], tokens)

    judge = objectness.train(real, OBJECTNESS_STEPS)
    whole = [cut_outs.whole_objects(shot, frame, backbone, judge) for shot, frame in sampled]
    frames = [
        cut_outs.checked(shot, frame, objects, objectness.predict(judge, seen).numpy())
        for (shot, frame), objects, seen in zip(sampled[shown], whole[shown], tokens, strict=True)
    ]
    material = Material(frames, [one for objects in whole for one in objects])

    composed, pairs = [], []
    for seed in range(COMPOSITES):
        image, instances = Composer(material, seed).compose()
        seen = backbone.tokens(image, Composer.ROWS, Composer.COLUMNS)
        pairs.append(instance_embeddings.example(seen, instances))
        if seed < FOR_OBJECTNESS:
            composed.append(objectness.example("composites", False, seen, instances > 0))
    for frame, seen in zip(frames, tokens, strict=True):
        pairs += REAL_WEIGHT * [instance_embeddings.example(seen, frame.instances)]

    return Round(
        objectness.train(real + composed, OBJECTNESS_STEPS),
        instance_embeddings.train(pairs, EMBEDDING_STEPS),
        material,
    )


def finish(shots: list[Shot], labels: Path, backbone: Dinov2, last: Round, context: Context) -> Heads:
    """The heads that ship. They learn from the labels of the last round, and see the surroundings of each patch."""

    def in_context(tokens: Tensor) -> Tensor:
        return context(last.objectness.centred(tokens)[None])[0].half()

    frames = [(shot, frame) for shot in shots for frame in spread(shot.frames(labels), FRAMES)]
    tokens = [backbone.tokens(frame.image, *objectness.grid(frame.image)) for _, frame in frames]
    with_context = [in_context(seen) for seen in tokens]
    # What the checkers take for an object in an empty shot, such as a tree trunk, is a hard negative example.
    examples = [
        one._replace(tokens=seen.flatten(0, 1), weight=one.weight.clamp(min=float(shot.is_empty)))
        for (shot, _), one, seen in zip(frames, checked_examples(frames, tokens), with_context, strict=True)
    ]
    pairs = [
        instance_embeddings.example(seen, frame.instances)
        for frame, seen in zip(last.material.frames, with_context, strict=True)
    ]
    for seed in range(LAST_COMPOSITES):
        # Most are herds, since motion separates large objects by their embeddings. Tiles ask objectness about crowds.
        kind = Crowd if seed % 5 == 0 else Herd
        image, instances = kind(last.material, LAST_SEEDS + seed).compose()
        seen = in_context(backbone.tokens(image, kind.ROWS, kind.COLUMNS))
        pairs.append(instance_embeddings.example(seen, instances))
        if seed % 10 in (0, 1):
            examples.append(objectness.example("composites", False, seen, instances > 0))

    head = objectness.train(examples, LAST_STEPS, LAST_DROPOUT)
    head.output.bias.add_(BIAS)
    return Heads(last.objectness, head, instance_embeddings.train(pairs, EMBEDDING_STEPS), context)


def checked_examples(frames: list[tuple[Shot, Frame]], tokens: list[Tensor]) -> list[objectness.Example]:
    return objectness.checked(
        [
            objectness.example(shot.subject, shot.is_background, seen, frame.tracks > 0)
            for (shot, frame), seen in zip(frames, tokens, strict=True)
        ]
    )
