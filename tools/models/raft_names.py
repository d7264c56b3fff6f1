"""Renames the tensors in the checkpoints of RAFT's authors, such as raft-things.pth, to torchvision's names."""

import re

from torch import Tensor

# The first rule that matches the start of a name replaces that part.
ENCODER = r"(feature_encoder|context_encoder)"
BLOCK = ENCODER + r"(\.layer\d\.\d)"
LAYERS = (
    (ENCODER + r"\.conv1\.", r"\1.convnormrelu.0."),
    (ENCODER + r"\.norm1\.", r"\1.convnormrelu.1."),
    (ENCODER + r"\.conv2\.", r"\1.conv."),
    (BLOCK + r"\.conv(\d)\.", r"\1\2.convnormrelu\3.0."),
    (BLOCK + r"\.norm([12])\.", r"\1\2.convnormrelu\3.1."),
    # The authors' large network holds the normalisation of a shortcut under both of these names.
    (BLOCK + r"\.norm3\.", r"\1\2.downsample.1."),
    (r"update_block\.encoder\.convc(\d)\.", r"update_block.motion_encoder.convcorr\1.0."),
    (r"update_block\.encoder\.convf(\d)\.", r"update_block.motion_encoder.convflow\1.0."),
    (r"update_block\.encoder\.conv\.", "update_block.motion_encoder.conv.0."),
    (r"update_block\.gru\.(conv[zrq])\.", r"update_block.recurrent_block.convgru1.\1."),
    (r"update_block\.gru\.(conv[zrq])(\d)\.", r"update_block.recurrent_block.convgru\2.\1."),
    (r"update_block\.mask\.0\.", "mask_predictor.convrelu.0."),
    (r"update_block\.mask\.2\.", "mask_predictor.conv."),
)


def as_in_torchvision(tensors: dict[str, Tensor]) -> dict[str, Tensor]:
    """The same tensors under torchvision's names. Those that have such a name already keep it."""
    return {torchvision_name(name): tensor for name, tensor in tensors.items()}


def torchvision_name(name: str) -> str:
    name = re.sub(r"^fnet\.", "feature_encoder.", name)
    name = re.sub(r"^cnet\.", "context_encoder.", name)
    for pattern, replacement in LAYERS:
        if re.match(pattern, name):
            return re.sub(pattern, replacement, name, count=1)
    return name
