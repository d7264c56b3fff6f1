/**
 * SigLIP 2 (Tschannen et al., SigLIP 2: Multilingual Vision-Language Encoders with Improved Semantic Understanding,
 * Localization, and Dense Features, 2025), computed on DJL's PyTorch engine from the weights that its authors publish. It embeds
 * images and phrases in one space, so that tracks can be named by a word.
 */
package io.flowcut.activities.models.siglip;
