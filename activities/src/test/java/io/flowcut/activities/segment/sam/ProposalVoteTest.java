package io.flowcut.activities.segment.sam;

import static io.flowcut.activities.segment.sam.Rectangles.SIDE;
import static io.flowcut.activities.segment.sam.Rectangles.proposal;
import static io.flowcut.activities.segment.sam.Rectangles.rectangle;
import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.models.sam2.Proposal;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ProposalVoteTest {
    private static final Rle SHIRT = rectangle(40, 10, 60, 40);
    private static final Rle TROUSERS = rectangle(40, 40, 60, 70);
    private static final Rle PERSON = rectangle(40, 10, 60, 70);

    private static final Rle HORSE = rectangle(30, 70, 90, 100);

    private static ProposalVote vote(Rle foreground, List<List<Proposal>> forPoints, Proposal... forBoxes) {
        return new ProposalVote(
                foreground,
                foreground,
                forPoints,
                Stream.of(forBoxes).map(List::of).toList());
    }

    /** What single points propose, each of them only one mask. */
    private static List<List<Proposal>> each(Proposal... proposals) {
        return Stream.of(proposals).map(List::of).toList();
    }

    private static Rle winner(ProposalVote vote) {
        return Rle.encode(BinaryMask.likely(vote.winner().orElseThrow().logits(), SIDE, SIDE));
    }

    @Test
    void aPersonWinsOverShirtAndTrousersThoughSamIsSurerOfThese() {
        ProposalVote vote = vote(
                PERSON,
                List.of(
                        List.of(proposal(PERSON, 0.8f), proposal(SHIRT, 0.97f)),
                        List.of(proposal(TROUSERS, 0.97f), proposal(PERSON, 0.8f))));

        assertThat(winner(vote)).isEqualTo(PERSON);
    }

    @Test
    void aHorseWinsOverHorseAndRiderWhichOnlyTheBoxesProposeThoughSamIsSurerOfThem() {
        Rle both = PERSON.or(HORSE);
        Proposal horse = proposal(HORSE, 0.6f);
        ProposalVote vote = vote(
                both,
                each(horse, horse, proposal(SHIRT, 0.6f), proposal(TROUSERS, 0.6f)),
                proposal(both, 0.9f),
                proposal(both, 0.9f));

        assertThat(winner(vote)).isEqualTo(HORSE);
        assertThat(vote.support(horse)).isGreaterThan(vote.support(proposal(SHIRT, 1)));
    }

    @Test
    void aBoxKeepsAnObjectWholeThatSomePointsProposeTooHoweverUnsureTheyAre() {
        Proposal shirt = proposal(SHIRT, 0.6f);
        Proposal unsure = proposal(PERSON, 0.1f);

        assertThat(winner(vote(
                        PERSON, each(shirt, shirt, unsure, unsure), proposal(PERSON, 0.9f), proposal(PERSON, 0.9f))))
                .isEqualTo(PERSON);
    }

    @Test
    void aBoxDecidesWhereThePointsAgreeOnNothing() {
        ProposalVote vote = vote(PERSON, each(proposal(SHIRT, 0.3f), proposal(TROUSERS, 0.3f)), proposal(PERSON, 0.9f));

        assertThat(winner(vote)).isEqualTo(PERSON);
    }

    @Test
    void aCarLosesItsSmokeWhereSamIsSureOfTheCarAlone() {
        Rle car = rectangle(20, 20, 60, 50);
        Rle withSmoke = rectangle(20, 20, 100, 50);
        Proposal sure = proposal(car, 0.97f);
        Proposal unsure = proposal(withSmoke, 0.6f);

        assertThat(winner(vote(withSmoke, each(sure, unsure), unsure, unsure))).isEqualTo(car);
    }

    @Test
    void theGroundBehindAMaskHasNoVote() {
        assertThat(vote(SHIRT, each(proposal(rectangle(0, 0, SIDE, SIDE), 1))).winner())
                .isEmpty();
    }
}
