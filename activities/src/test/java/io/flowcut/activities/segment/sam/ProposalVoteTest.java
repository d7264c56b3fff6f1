package io.flowcut.activities.segment.sam;

import static io.flowcut.activities.segment.sam.Rectangles.SIDE;
import static io.flowcut.activities.segment.sam.Rectangles.proposal;
import static io.flowcut.activities.segment.sam.Rectangles.rectangle;
import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProposalVoteTest {
    private static final Rle SHIRT = rectangle(40, 10, 60, 40);
    private static final Rle TROUSERS = rectangle(40, 40, 60, 70);
    private static final Rle PERSON = rectangle(40, 10, 60, 70);

    private static ProposalVote vote(Rle foreground) {
        return new ProposalVote(foreground, foreground);
    }

    private static Rle winner(ProposalVote vote) {
        return Rle.encode(BinaryMask.likely(vote.winner().orElseThrow().logits(), SIDE, SIDE));
    }

    @Test
    void aPersonWinsOverShirtAndTrousersThoughSamIsSurerOfThese() {
        ProposalVote vote = vote(PERSON);
        vote.add(List.of(proposal(PERSON, 0.8f), proposal(SHIRT, 0.97f)), 0.5);
        vote.add(List.of(proposal(TROUSERS, 0.97f), proposal(PERSON, 0.8f)), 0.5);
        assertThat(winner(vote)).isEqualTo(PERSON);
    }

    @Test
    void aHorseWinsOverHorseAndRiderWhichOnlyTheBoxProposes() {
        Rle horse = rectangle(30, 70, 90, 100);
        Rle both = PERSON.or(horse);
        ProposalVote vote = vote(both);
        vote.add(List.of(proposal(horse, 0.85f)), 0.6);
        vote.add(List.of(proposal(PERSON, 0.85f)), 0.4);
        vote.add(List.of(proposal(both, 0.85f)), 0.3);
        assertThat(winner(vote)).isEqualTo(horse);
        assertThat(vote.support(proposal(horse, 1))).isGreaterThan(vote.support(proposal(SHIRT, 1)));
    }

    @Test
    void aCarLosesItsSmokeWhereSamIsSureOfTheCarAlone() {
        Rle car = rectangle(20, 20, 60, 50);
        Rle withSmoke = rectangle(20, 20, 100, 50);
        ProposalVote vote = vote(withSmoke);
        vote.add(List.of(proposal(car, 0.97f)), 0.5);
        vote.add(List.of(proposal(withSmoke, 0.6f)), 0.8);
        assertThat(winner(vote)).isEqualTo(car);
    }

    @Test
    void theGroundBehindAMaskHasNoVote() {
        ProposalVote vote = vote(SHIRT);
        vote.add(List.of(proposal(rectangle(0, 0, SIDE, SIDE), 1)), 1);
        assertThat(vote.winner()).isEmpty();
    }
}
