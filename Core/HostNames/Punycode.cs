using System.Text;

namespace Wetware.Core.HostNames;

/// <summary>Punycode (RFC 3492): the ASCII form of a label, without its prefix "xn--".</summary>
internal static class Punycode
{
    private const string Digits = "abcdefghijklmnopqrstuvwxyz0123456789";
    private const int Base = 36;
    private const int FirstBias = 72;

    public static string Encode(List<int> label)
    {
        var text = new StringBuilder().AppendJoin("", label.Where(point => point < 0x80).Select(point => (char)point));
        var (basic, done, current, delta, bias) = (text.Length, text.Length, 0x80, 0L, FirstBias);
        text.Append(basic > 0 ? "-" : "");
        foreach (var next in label.Where(point => point >= 0x80).Distinct().Order())
        {
            delta += (long)(next - current) * (done + 1);
            foreach (var point in label)
            {
                delta += point < next ? 1 : 0;
                if (point == next)
                {
                    AppendNumber(text, delta, bias);
                    (bias, delta) = (Adapt(delta, done + 1, done == basic), 0);
                    done++;
                }
            }

            (delta, current) = (delta + 1, next + 1);
        }

        Invariant.Check(done == label.Count);
        return text.ToString();
    }

    /// <summary>Decodes ASCII text in lower case. Returns null if it is malformed.</summary>
    public static List<int>? Decode(string text)
    {
        var basic = Math.Max(text.LastIndexOf('-'), 0);
        List<int> label = [.. text[..basic]];
        var (point, place, bias) = (0x80L, 0L, FirstBias);
        for (var at = basic > 0 ? basic + 1 : 0; at < text.Length; place++)
        {
            var (before, weight) = (place, 1L);
            for (var step = Base; ; step += Base)
            {
                var digit = at < text.Length ? Digits.IndexOf(text[at++], StringComparison.Ordinal) : -1;
                place += digit * weight;
                if (digit < 0 || place > int.MaxValue)
                {
                    return null;
                }

                if (digit < Threshold(step, bias))
                {
                    break;
                }

                weight *= Base - Threshold(step, bias);
            }

            bias = Adapt(place - before, label.Count + 1, before == 0);
            point += Math.DivRem(place, label.Count + 1, out place);
            if (point > 0x10FFFF)
            {
                return null;
            }

            label.Insert((int)place, (int)point);
        }

        return label;
    }

    private static void AppendNumber(StringBuilder text, long number, int bias)
    {
        for (var step = Base; number >= Threshold(step, bias); step += Base)
        {
            var threshold = Threshold(step, bias);
            number = Math.DivRem(number - threshold, Base - threshold, out var digit);
            text.Append(Digits[threshold + (int)digit]);
        }

        text.Append(Digits[(int)number]);
    }

    private static int Threshold(int step, int bias) => Math.Clamp(step - bias, 1, 26);

    /// <summary>Computes the bias with which the next delta is encoded (RFC 3492, section 6.1, with the parameters of section 5).</summary>
    private static int Adapt(long delta, int points, bool isFirst)
    {
        Invariant.Check(delta >= 0 && points > 0);
        delta /= isFirst ? 700 : 2;
        delta += delta / points;
        var bias = 0;
        for (; delta > 455; bias += Base)
        {
            delta /= Base - 1;
        }

        return bias + (int)(Base * delta / (delta + 38));
    }
}
