"""Writes the embeddings that RealSiglipTest expects. It needs transformers 4.56, which nothing else here does.

python tools/models/siglip_reference.py activities/src/test/resources/pretrained/siglip2-embeddings.safetensors
"""

import importlib
import sys

import torch
from safetensors.torch import save_file

MODEL = "google/siglip2-base-patch16-224"
PHRASES = ["a photo of a dog.", "a photo of a straßenbahn.", "一只猫 🐈", "a very " * 40 + "long phrase"]


@torch.no_grad()
def main(file: str) -> None:
    transformers = importlib.import_module("transformers")
    model = transformers.AutoModel.from_pretrained(MODEL)
    tokenizer = transformers.AutoTokenizer.from_pretrained(MODEL)
    tokens = tokenizer(PHRASES, padding="max_length", truncation=True, max_length=64, return_tensors="pt")
    arrays = {f"phrase {i}": embedding.clone() for i, embedding in enumerate(model.get_text_features(**tokens))}
    arrays["scale"] = model.logit_scale.exp()

    index = torch.arange(3 * 224 * 224, dtype=torch.float64)
    seen = model.vision_model(torch.sin(index * (index % 224) * 1e-4).float().reshape(1, 3, 224, 224))
    arrays["image"] = seen.pooler_output

    # The same head, with little attention left for all but the first 50 patches.
    head, patches = model.vision_model.head, seen.last_hidden_state
    weights = torch.where(torch.arange(196) < 50, 1.0, 0.02)[None]
    pooled = head.attention(head.probe, patches, patches, key_padding_mask=weights.log())[0]
    arrays["part"] = pooled + head.mlp(head.layernorm(pooled))
    save_file(arrays, file)


if __name__ == "__main__":
    main(sys.argv[1])
