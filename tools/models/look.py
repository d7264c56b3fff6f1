"""Teaches FlowCut what looks like an object, from its own labels, without teaching it their faults.

A network that has seen a video repeats what is wrong in its labels: the wake of a boat, a shadow. So the labels of each subject are
first checked by a network that learned from other subjects alone, and what that one takes for no object is taken out.
"""
from typing import NamedTuple

import torch
from torch.nn import functional as F

import train_objectness as transformer
from train_objectness import WIDTH

HIDDEN = 128
CHECKERS = 3  # networks, each of which checks every third subject
LEFT_OUT = 0.7  # share of the features that a patch is shown without, so that no few of them decide
WRONG = 0.01  # share of the labels that are taken to be wrong whatever the network says
BATCH = 512
STEPS = 10  # an epoch
USUAL_SIZE, LEAST_SIZE = 0.1, 0.03  # shares of a picture


class Subject(NamedTuple):
    """The patches of all pictures of a subject: their features, and the share of each that is object."""

    features: torch.Tensor
    labels: torch.Tensor

    def chances(self) -> torch.Tensor:
        """How often each patch is shown: all subjects about as often, and small objects more than their share."""
        return (1 + self.labels * USUAL_SIZE / self.labels.mean().clamp(min=LEAST_SIZE)) / len(self.labels)


def subject(videos: list[transformer.Frames]) -> Subject:
    """Features are normalised patch by patch, as LookNetwork.java does."""
    frames = [frame for video in videos for frame in video]
    return Subject(F.layer_norm(torch.cat([features.flatten(0, 1) for features, _ in frames]), (WIDTH,)),
                   torch.cat([label.flatten() for _, label in frames]).clamp(0, 1))


def train(subjects: list[Subject], epochs: int) -> list[torch.Tensor]:
    """A hidden layer, and one number a patch."""
    return fit(checked(subjects, epochs), epochs)


def checked(subjects: list[Subject], epochs: int) -> list[Subject]:
    """The subjects without what the others speak against."""
    if len(subjects) < CHECKERS:
        return subjects
    checkers = [fit([one for number, one in enumerate(subjects) if number % CHECKERS != checker], epochs)
                for checker in range(CHECKERS)]
    return [Subject(one.features, one.labels * (2 * judge(checkers[number % CHECKERS], one.features)).clamp(max=1))
            for number, one in enumerate(subjects)]


def judge(layers: list[torch.Tensor], features: torch.Tensor) -> torch.Tensor:
    """How much each patch looks like an object, from 0 to 1."""
    return F.linear(F.linear(features, *layers[:2]).relu(), *layers[2:])[..., 0].sigmoid()


def fit(subjects: list[Subject], epochs: int) -> list[torch.Tensor]:
    torch.manual_seed(0)
    features = torch.cat([one.features for one in subjects])
    labels = torch.cat([one.labels for one in subjects])
    mean, deviation = features.mean(0), features.std(0)
    network = torch.nn.Sequential(torch.nn.Linear(WIDTH, HIDDEN), torch.nn.ReLU(), torch.nn.Linear(HIDDEN, 1))
    optimiser = torch.optim.AdamW(network.parameters(), weight_decay=0.05)
    schedule = torch.optim.lr_scheduler.OneCycleLR(optimiser, 3e-3, total_steps=epochs * STEPS)
    chances = torch.cat([one.chances() for one in subjects])
    for batch in torch.multinomial(chances, epochs * STEPS * BATCH, replacement=True).split(BATCH):
        sure = network(F.dropout((features[batch] - mean) / deviation, LEFT_OUT))[:, 0].sigmoid()
        optimiser.zero_grad()
        F.binary_cross_entropy(WRONG + (1 - 2 * WRONG) * sure, labels[batch]).backward()
        optimiser.step()
        schedule.step()
    return transformer.layers(network, mean, deviation)
