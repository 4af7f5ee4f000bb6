using System.Globalization;
using System.Net;
using FsCheck.Fluent;
using Wetware.Core.Text;
using Wetware.Testing;

namespace Wetware.Core.Tests.Text;

/// <summary>Each reader returns what was written, in any letter case, and refuses what is ambiguous or damaged.</summary>
public sealed class ValueTextProperties
{
    private const DateTimeStyles Utc = DateTimeStyles.AssumeUniversal;
    private static readonly CultureInfo s_plain = CultureInfo.InvariantCulture;

    [Fact]
    public void Booleans() =>
        Check(static random =>
        {
            var (text, value) = new[] { ("true", true), ("yes", true), ("on", true), ("false", false), ("no", false), ("off", false) }[
                random.Between(0, 5)
            ];
            Assert.Equal(value, BooleanText.Parse(Cased(text, random)));
            Refused(() => BooleanText.Parse(text.Insert(random.Between(0, text.Length), Noise(random))));
        });

    [Fact]
    public void Durations() =>
        Check(static random =>
        {
            var time = TimeSpan.FromMilliseconds((long)random.Below(1UL << random.Between(1, 39)));
            string[] texts =
            [
                DurationText.Format(time),
                time.ToString("c", s_plain),
                System.Xml.XmlConvert.ToString(time),
                $"{(long)time.TotalHours}:{time.Minutes:00}:{time.Seconds:00}.{time.Milliseconds:000}",
                $"{time.Days / 7}w{time.Days % 7}d {time.Hours} hours {time.Minutes}min{time.Seconds}s{time.Milliseconds}ms",
            ];
            Assert.All(texts, text => Assert.Equal(time, DurationText.Parse(Cased(text, random))));
            Assert.All(texts, text => Refused(() => DurationText.Parse(text.Insert(random.Between(0, text.Length), Noise(random)))));
            Refused(() => DurationText.Parse($"{random.Between(0, 999)},{random.Between(0, 9999)}{"smhdw"[random.Between(0, 4)]}"));
        });

    [Fact]
    public void Sizes() =>
        Check(static random =>
        {
            var (count, power) = ((long)random.Below(8_000), random.Between(1, 5));
            var (prefix, bytes) = ("KMGTP"[power - 1], count << (10 * power));
            Assert.Equal(bytes, SizeText.Parse<long>(Cased(SizeText.Format(bytes), random)));
            Assert.Equal(bytes, SizeText.Parse<long>(Cased($"{count}{prefix}i", random)));
            Assert.Equal(count * (long)Math.Pow(1000, power), SizeText.Parse<long>(Cased($"{count} {prefix}B", random)));
            Refused(() => SizeText.Parse(Cased($"{count}{prefix}", random)));
            Refused(() => SizeText.Parse($"{count},{random.Between(0, 99)}{prefix}iB"));
            Refused(() => SizeText.Parse($"{count},{random.Between(0, 9999)}{prefix}B"));
            Refused(() => SizeText.Parse($"{count},{125 * random.Between(0, 7):000}{prefix}iB"));
        });

    [Fact]
    public void Numbers() =>
        Check(static random =>
        {
            var whole = (long)random.Next() >> random.Between(0, 63);
            Assert.All(["D", "N0"], format => Assert.Equal(whole, NumberText.Whole<long>(whole.ToString(format, s_plain))));
            var real = (random.NextDouble() - 0.5) * Math.Pow(10, random.Between(-300, 300));
            Assert.Equal(real, NumberText.Real<double>(Cased(real.ToString("R", s_plain), random)));
            Refused(() => NumberText.Real<double>($"{random.Between(0, 9999)},{random.Between(0, 9999)}"));
            Refused(() => NumberText.Whole($"{random.Between(0, 9999)},{random.Between(0, 99)}"));
        });

    [Fact]
    public void Dates() =>
        Check(static random =>
        {
            var date = DateTimeOffset
                .FromUnixTimeSeconds((long)random.Below(4_000_000_000))
                .ToOffset(TimeSpan.FromMinutes(30 * random.Between(-24, 24)));
            string[] formats = ["O", "R", "u", "yyyy-MM-dd HH:mm:ss zzz", "d MMMM yyyy HH:mm:ss zzz"];
            Assert.All(formats, format => Assert.Equal(date, DateText.Parse(Cased(date.ToString(format, s_plain), random), Utc)));
            foreach (
                var text in new[] { date.ToString("dd.MM.yyyy HH:mm:ss zzz", s_plain), date.ToString("M/d/yyyy HH:mm:ss zzz", s_plain) }
            )
            {
                if (date.Day > 12 || date.Day == date.Month)
                {
                    Assert.Equal(date, DateText.Parse(text, Utc));
                }
                else
                {
                    Refused(() => DateText.Parse(text, Utc));
                }
            }
        });

    [Fact]
    public void Addresses() =>
        Check(static random =>
        {
            var bytes = new byte[random.Chance(0.5) ? 4 : 16];
            random.Fill(bytes);
            var end = new IPEndPoint(new IPAddress(bytes), random.Between(0, ushort.MaxValue));
            var multiaddr = $"/ip{(bytes.Length == 4 ? 4 : 6)}/{end.Address}/tcp/{end.Port}";
            Assert.All([$"{end}", $"tcp://{end}", multiaddr], text =>
            {
                Assert.True(AddressText.TryParse(Cased(text, random), IPAddress.Any, out var address, out var error), error);
                Assert.Equal(multiaddr, address.ToString());
                Assert.False(AddressText.TryParse(text.Insert(random.Between(0, text.Length), Noise(random)), IPAddress.Any, out _, out _));
            });
        });

    [Fact]
    public void Lists() =>
        Check(static random =>
        {
            string[] entries = [.. Enumerable.Range(0, random.Between(0, 5)).Select(i => $"a {i}{Noise(random)}")];
            Assert.Equal(entries, ListText.Split(string.Join(random.Chance(0.5) ? "," : " ,\r\n", entries)));
        });

    private static void Check(Action<Dice> asserts) => Property.Check(Gen.Choose(0, int.MaxValue), seed => asserts(new Dice(seed)));

    private static void Refused(Action parse) => Assert.Throws<ValueException>(parse);

    private static string Cased(string text, Dice random) =>
        string.Concat(text.Select(one => random.Chance(0.5) ? char.ToUpperInvariant(one) : char.ToLowerInvariant(one)));

    private static string Noise(Dice random) => "!?#$*;=\u20ac"[random.Between(0, 7)].ToString();

    /// <summary>A generator that lambdas can share.</summary>
    private sealed class Dice(int seed)
    {
        private Prng _prng = new((ulong)seed);

        public ulong Next() => _prng.Next();

        public ulong Below(ulong bound) => _prng.Below(bound);

        public int Between(int min, int max) => _prng.Between(min, max);

        public double NextDouble() => _prng.NextDouble();

        public bool Chance(double probability) => _prng.Chance(probability);

        public void Fill(byte[] bytes) => _prng.Fill(bytes);
    }
}
