package io.flowcut.activities.video.input;

import com.google.common.base.CharMatcher;
import io.flowcut.activities.base.storage.SpelledPath;
import java.util.Comparator;
import org.apache.commons.lang3.StringUtils;

/**
 * Orders names as people number them: runs of digits compare by value, so that frame2 comes before frame10. Names of
 * zero-padded frames come in plain order. Names that differ only in padding fall back to plain order. How a disk spells a
 * name in Unicode does not count.
 */
public final class NaturalOrder implements Comparator<String> {
    private static final CharMatcher DIGIT = CharMatcher.inRange('0', '9');

    @Override
    public int compare(String one, String other) {
        String a = SpelledPath.composed(one);
        String b = SpelledPath.composed(other);
        int i = 0;
        int j = 0;
        while (i < a.length() && j < b.length()) {
            int order;
            if (DIGIT.matches(a.charAt(i)) && DIGIT.matches(b.charAt(j))) {
                int endA = endOfDigits(a, i);
                int endB = endOfDigits(b, j);
                order = compareNumbers(a.substring(i, endA), b.substring(j, endB));
                i = endA;
                j = endB;
            } else {
                order = Character.compare(a.charAt(i++), b.charAt(j++));
            }
            if (order != 0) {
                return order;
            }
        }
        int rest = Integer.compare(a.length() - i, b.length() - j);
        int plain = rest != 0 ? rest : a.compareTo(b);
        return plain != 0 ? plain : one.compareTo(other);
    }

    private static int compareNumbers(String one, String other) {
        String a = StringUtils.stripStart(one, "0");
        String b = StringUtils.stripStart(other, "0");
        return a.length() == b.length() ? a.compareTo(b) : Integer.compare(a.length(), b.length());
    }

    private static int endOfDigits(String text, int start) {
        int end = DIGIT.negate().indexIn(text, start);
        return end < 0 ? text.length() : end;
    }
}
