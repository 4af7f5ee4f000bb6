using System.Collections.Immutable;
using System.Diagnostics;
using System.IO.Compression;
using System.Reflection;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.RegularExpressions;
using System.Threading.Channels;

namespace Probe;

/// <summary>Clocks, timers, the thread pool, the garbage collector, exceptions and common libraries.</summary>
internal static class RuntimeChecks
{
    private static bool s_isFinalized;

    public static async Task RunAsync(long unixSeconds)
    {
        Check.That(DateTimeOffset.UtcNow.ToUnixTimeSeconds() - unixSeconds is >= 0 and < 3600);
        Check.Equal(TimeSpan.Zero, TimeZoneInfo.Local.BaseUtcOffset);
        Check.Equal(TimeSpan.FromHours(9), TimeZoneInfo.FindSystemTimeZoneById("Asia/Tokyo").BaseUtcOffset);
        Check.Equal("Probe", Assembly.GetEntryAssembly()!.GetName().Name);
        await TimersAsync();
        await CollectionsAsync();
        Exceptions();
        Libraries();
    }

    private static async Task TimersAsync()
    {
        // The runtime has one timer, which an earlier deadline must replace.
        var distant = Task.Delay(TimeSpan.FromDays(1));
        var watch = Stopwatch.StartNew();
        await Task.Delay(50);
        Thread.Sleep(50);
        Check.That(watch.ElapsedMilliseconds >= 98 && !distant.IsCompleted);

        using var ticks = new PeriodicTimer(TimeSpan.FromMilliseconds(1));
        for (var i = 0; i < 20; i++)
        {
            Check.That(await ticks.WaitForNextTickAsync());
        }

        // A thread pool that always has work must not starve a timer.
        using var limit = new CancellationTokenSource(20);
        while (!limit.IsCancellationRequested)
        {
            await Task.Yield();
        }

        await Check.ThrowsAsync<TimeoutException>(() => distant.WaitAsync(TimeSpan.FromMilliseconds(5)));

        var numbers = Channel.CreateBounded<int>(1);
        var sum = numbers.Reader.ReadAllAsync().SumAsync();
        await Task.WhenAll(Enumerable.Range(1, 1000).Select(number => Task.Run(() => numbers.Writer.WriteAsync(number).AsTask())));
        numbers.Writer.Complete();
        Check.Equal(500_500, await sum);
    }

    /// <summary>Allocates more than the memory limit, in one turn of the event loop and across many.</summary>
    private static async Task CollectionsAsync()
    {
        var kept = new byte[64][];
        for (var i = 0; i < 8000; i++)
        {
            kept[i % kept.Length] = new byte[i % 2 == 0 ? 4000 : 200_000];
            kept[i % kept.Length][^1] = (byte)(i % kept.Length);
            if (i > 4000 && i % 100 == 0)
            {
                await Task.Yield();
            }
        }

        Check.That(kept.Index().All(static entry => entry.Item[^1] == entry.Index));
        while (!s_isFinalized)
        {
            _ = new Finalizable();
            GC.Collect();
            await Task.Delay(1);
        }
    }

    /// <summary>The runtime runs filters, finally blocks, static constructors and reflected calls through native frames.</summary>
    private static void Exceptions()
    {
        Check.Throws<FormatException>(static () =>
        {
            try
            {
                try
                {
                    throw new IOException();
                }
                catch (IOException) when (Fail() == 0) { }
            }
            finally
            {
                Fail();
            }
        });
        Check.Throws<TypeInitializationException>(static () => Console.WriteLine(Broken.Value));
        Check.Throws<TargetInvocationException>(static () => ((Func<int>)Fail).Method.Invoke(null, null));
        Check.Throws<NullReferenceException>(static () => Console.WriteLine(Environment.GetEnvironmentVariable("ABSENT")!.Length));
        Check.Throws<FileNotFoundException>(static () => Assembly.Load("Absent"));
    }

    private static void Libraries()
    {
        var order = new Order("tea", [1, 2], new() { ["milk"] = DayOfWeek.Monday });
        var json = JsonSerializer.Serialize(order);
        Check.Equal("""{"Item":"tea","Sizes":[1,2],"Extras":{"milk":1}}""", json);
        Check.Equal(json, JsonSerializer.Serialize(JsonSerializer.Deserialize<Order>(json)));

        // No code calls the constructors and properties of these types, so only the package's roots keep them.
        const string Shelf = """{"Pair":{"Key":"a","Value":1},"Tuple":{"Item1":1,"Item2":2,"Item3":3},"Sorted":[1],"Frozen":[2]}""";
        Check.Equal(Shelf, JsonSerializer.Serialize(JsonSerializer.Deserialize<Collections>(Shelf)));
        Trace.WriteLine("This goes nowhere, and must not trap.");
        Check.Equal("é", new Regex("<b>(.*?)</b>", RegexOptions.Compiled).Match("a <b>é</b>").Groups[1].Value);
        Check.Equal("BA7816BF", Convert.ToHexString(SHA256.HashData("abc"u8))[..8]);
        Check.Equal(20, HMACSHA1.HashData("key"u8, "abc"u8).Length);
        Check.Equal(16, Rfc2898DeriveBytes.Pbkdf2("tea"u8, "salt"u8, 2, HashAlgorithmName.SHA512, 16).Length);
        Check.Throws<PlatformNotSupportedException>(static () => Aes.Create().EncryptEcb(new byte[16], PaddingMode.None));

        using var packed = new MemoryStream();
        using (var packer = new GZipStream(packed, CompressionMode.Compress, leaveOpen: true))
        {
            packer.Write("tea"u8);
        }

        packed.Position = 0;
        Check.Equal("tea", new StreamReader(new GZipStream(packed, CompressionMode.Decompress)).ReadToEnd());

        // Closing the console's duplicate of a descriptor must leave the descriptor open for the final "ok".
        Console.OpenStandardOutput().Dispose();
    }

    private static int Fail() => throw new FormatException();

    private sealed record Order(string Item, List<int> Sizes, Dictionary<string, DayOfWeek> Extras);

    private sealed record Collections(
        KeyValuePair<string, int> Pair,
        Tuple<int, int, int> Tuple,
        SortedSet<int> Sorted,
        ImmutableList<int> Frozen
    );

    private static class Broken
    {
        public static readonly int Value = Fail();
    }

    private sealed class Finalizable
    {
        ~Finalizable() => s_isFinalized = true;
    }
}
