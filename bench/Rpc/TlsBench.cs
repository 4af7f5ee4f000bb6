using System.Globalization;
using Wetware.Core.Identity;

namespace Wetware.Bench.Rpc;

/// <summary>
/// Compares both providers of TLS, the system's and the managed one, with unencrypted connections: the handshake, calls, streams, and
/// managed bytes. Both ends are in this process, over loopback.
/// </summary>
internal static class TlsBench
{
    private const int WarmUp = 2_000;
    private const int Rounds = 15;
    private static TimeSpan s_warmUp;

    public static async Task<int> RunAsync(bool isSmoke)
    {
        var scale = isSmoke ? 50 : 1;
        s_warmUp = TimeSpan.FromMilliseconds(isSmoke ? 10 : 1_000);
        await using var plain = await SecurePair.ConnectAsync(isInsecure: true);
        await using var secured = await SecurePair.ConnectAsync(isInsecure: false, provider: CryptoProvider.System);
        await using var managed = await SecurePair.ConnectAsync(isInsecure: false, provider: CryptoProvider.Managed);
        SecurePair[] pairs = [plain, secured, managed];
        Console.WriteLine("| load | plain TCP | TLS 1.3, system | TLS 1.3, managed |");
        Console.WriteLine("| --- | --- | --- | --- |");
        string[][] loads =
        [
            ["ping", $"{50_000 / scale}"],
            ["conc", "64", $"{400_000 / scale}"],
            ["echo", "65536", $"{3_000 / scale}"],
            ["stream", "1024", $"{200_000_000 / scale}"],
            ["stream", "65536", $"{1_000_000_000L / scale}"],
        ];
        foreach (var load in loads)
        {
            await RowAsync(string.Join(' ', load), pairs, pair => LoadAsync(pair, load));
        }

        await CompareAsync(plain, secured, scale);
        await RowAsync("connect and first call (only the system resumes): p50 / p99 us", pairs, pair => HandshakesAsync(pair, 500 / scale));
        await RowAsync("managed bytes per ping, both ends", pairs, pair => BytesAsync(pair, 20_000 / scale));
        return 0;
    }

    private static async Task CompareAsync(SecurePair plain, SecurePair secured, int scale)
    {
        var (pings, pieces, calls) = (8_000 / scale, 2_000 / scale, $"{80_000 / scale}");
        Row("ping, against bare sockets", await RatioAsync(plain, ["ping", $"{pings}"], _ => Task.FromResult(BareSockets.Ping(pings))), "");
        Row(
            "conc 64, against plain",
            "",
            await RatioAsync(secured, ["conc", "64", calls], load => Loads.RunAsync(plain.Bench, load, TimeSpan.Zero))
        );
        Row(
            "stream 65536, against a bare SslStream",
            "",
            await RatioAsync(secured, ["stream", "65536", $"{65536 * pieces}"], _ => Task.FromResult(BareSockets.StreamTls(65536, pieces)))
        );
    }

    /// <summary>
    /// Returns how many times as fast as <c>rival</c> the pair is. It is the median of short alternating rounds, because the speed of a
    /// virtual host changes within seconds.
    /// </summary>
    private static async Task<string> RatioAsync(SecurePair pair, string[] load, Func<string[], Task<Report>> rival)
    {
        var ratios = new double[Rounds];
        for (var i = 0; i < Rounds; i++)
        {
            ratios[i] = (await rival(load)).Elapsed / (await Loads.RunAsync(pair.Bench, load, TimeSpan.Zero)).Elapsed;
        }

        Array.Sort(ratios);
        return ratios[Rounds / 2].ToString("0.00 x", CultureInfo.InvariantCulture);
    }

    private static void Row(string what, string plain, string system, string managed = "") =>
        Console.WriteLine($"| {what} | {plain} | {system} | {managed} |");

    private static async Task RowAsync(string what, SecurePair[] pairs, Func<SecurePair, Task<string>> measure) =>
        Row(what, await measure(pairs[0]), await measure(pairs[1]), await measure(pairs[2]));

    private static async Task<string> LoadAsync(SecurePair pair, string[] load)
    {
        var report = await Loads.RunAsync(pair.Bench, load, s_warmUp);
        return report.ToString(CultureInfo.InvariantCulture);
    }

    private static async Task<string> HandshakesAsync(SecurePair pair, int count)
    {
        var times = new double[count];
        for (var i = -count / 4; i < count; i++)
        {
            times[Math.Max(i, 0)] = (await pair.ConnectOnceAsync()).TotalMicroseconds;
        }

        Array.Sort(times);
        return string.Create(CultureInfo.InvariantCulture, $"{times[count / 2]:0} / {times[count * 99 / 100]:0}");
    }

    private static async Task<string> BytesAsync(SecurePair pair, int calls)
    {
        await PingAsync(pair.Bench, WarmUp);
        var before = GC.GetTotalAllocatedBytes(precise: true);
        await PingAsync(pair.Bench, calls);
        return ((GC.GetTotalAllocatedBytes(precise: true) - before) / (double)calls).ToString("0.0", CultureInfo.InvariantCulture);
    }

    private static async Task PingAsync(Generated.Bench.Client bench, int count)
    {
        for (var i = 0; i < count; i++)
        {
            using var answer = bench.Ping((ulong)i);
            _ = (await answer).X;
        }
    }
}
