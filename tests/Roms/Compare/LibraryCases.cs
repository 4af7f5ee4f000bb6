using System.Diagnostics;
using System.Globalization;
using System.Linq.Expressions;
using System.Net;
using System.Numerics;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using static Compare.Case;

namespace Compare;

/// <summary>The environment, text, time and numbers.</summary>
internal static class LibraryCases
{
    public static void Run()
    {
        Show(() => (Console.IsInputRedirected, Console.IsOutputRedirected, Console.IsErrorRedirected));
        Show(() => new StreamReader(((Func<Stream>)Console.OpenStandardInput)()).ReadToEnd());
        Show(() => (AppContext.TryGetSwitch("Compare.Switch", out var isOn), isOn, AppContext.GetData("Compare.Text")));
        Do(() => Environment.SetEnvironmentVariable("DRINK", "thé"));
        Show(() => Environment.ExpandEnvironmentVariables("%DRINK%"));

        Show(() => ("thé".Normalize(), "thé".IsNormalized(), "tea".Normalize(NormalizationForm.FormKD)));
        Show(() => string.Join(' ', new[] { "b", "A", "é", "a", "Z" }.Order()));
        Show(() => ("ÀßΣЖ".ToLowerInvariant(), "àßσж".ToUpperInvariant(), "É".Equals("é", StringComparison.OrdinalIgnoreCase)));
        Show(() => CultureInfo.GetCultureInfo("de-DE"));
        Show(() => (new Uri("http://пример.example/é?a=b c").AbsoluteUri, new Uri("http://bücher.example").IdnHost));
        Show(() => (WebUtility.HtmlDecode("&eacute;&#x1F375;"), IPAddress.Parse("::ffff:1.2.3.4").MapToIPv4()));
        Show(() => (Convert.ToHexString(Encoding.Latin1.GetBytes("é")), new StringInfo("e\u0301🍵").LengthInTextElements));
        Show(() => Regex.Replace("Tea 12 ÉTÉ", @"\p{Lu}\w+", "<$0>", RegexOptions.NonBacktracking));
        Show(() => XElement.Parse("<a><b c='1'/></a>").Element("b")!.Attribute("c"));

        var summer = new DateTimeOffset(2024, 7, 1, 12, 0, 0, TimeSpan.Zero);
        Show(() => (TimeZoneInfo.ConvertTimeBySystemTimeZoneId(summer, "Europe/Berlin").ToString("O"), summer.ToString("F")));
        Show(() => summer.ToLocalTime().ToString("O"));

        Show(() => (1m / 3, 0.1 + 0.2, 1e21f, Math.Round(2.5), Math.FusedMultiplyAdd(0.1, 10, -1), BigInteger.Pow(7, 40), Int128.MaxValue));
        foreach (var number in new[] { double.NaN, 1e30, -1e30, -1.5 })
        {
            Show(() => ((int)number, (long)number, (uint)number, (ulong)number, Math.Max(number, 0)));
        }

        var (least, minusOne) = (int.MinValue, -1);
        Show(() => checked(least * minusOne));
        Show(() => least / (minusOne + 1));
        Show(() => Vector.Sum(Vector<int>.One) == Vector<int>.Count);
        Show(() => new Random(1).Next());
        Show(() => Expression.Lambda<Func<int>>(Expression.Add(Expression.Constant(1), Expression.Constant(2))).Compile()());
        Show(() => Convert.ToHexString(HKDF.DeriveKey(HashAlgorithmName.SHA256, "key"u8.ToArray(), 8)));

        using var source = new ActivitySource("Compare");
        using var listener = new ActivityListener { ShouldListenTo = _ => true, Sample = (ref _) => ActivitySamplingResult.AllData };
        ActivitySource.AddActivityListener(listener);
        Show(() => source.StartActivity("tea")?.OperationName);
        using var trace = new ConsoleTraceListener();
        Trace.Listeners.Add(trace);
        Trace.WriteLine("traced");
    }
}
