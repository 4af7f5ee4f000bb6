using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using Wetware.Capnp;
using Wetware.Core;
using Wetware.Tooling;

namespace Wetware.Bench.Capnp;

/// <summary>
/// Encodes and decodes an address book with a thousand persons, on one thread: build, write, open and read, plain and packed. If g++ and
/// libcapnp-dev are installed, the same in C++. Fails if a stage allocates in steady state or the checksum of the fields read is wrong.
/// Times are the best of several batches.
/// </summary>
internal static class AddressBookBench
{
    /// <summary>
    /// The runs of a stage in one timed batch. Batches are short and many, so the best one is rarely interrupted, even on a busy host.
    /// </summary>
    private const int RoundsOfBatch = 5;

    public static Command Command() =>
        SmokeOption.Command("capnp", "The encoding of an address book, plain and packed, compared with C++.", Run);

    private static int Run(bool isSmoke)
    {
        var batches = isSmoke ? 20 : 1500;
        using var builder = new MessageBuilder();
        using var reader = new MessageReader();
        var plain = new PooledOutput();
        var packed = new PooledOutput();
        // The first message grows segment by segment. Later ones use a single segment.
        AddressBookWork.Build(builder);
        builder.Reset();
        AddressBookWork.Build(builder);
        builder.WriteTo(plain);
        builder.WritePackedTo(packed);
        reader.Open(plain.Written);
        var sum = AddressBookWork.Read(reader);
        Console.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"address book of {AddressBookWork.Persons} persons: {plain.Written.Length} bytes, packed "
                    + $"{packed.Written.Length}, sum {sum}"
            )
        );

        var theirs = isSmoke ? [] : MeasureRival(sum);
        Console.WriteLine("| stage | Wetware | C++ | Wetware / C++ | allocated |\n| --- | --- | --- | --- | --- |");
        var isClean = true;
        foreach (var (name, run) in Stages(builder, reader, plain, packed, sum))
        {
            isClean &= Measure(name, batches, run, sum, theirs.GetValueOrDefault(name));
        }

        return isClean ? 0 : 1;
    }

    /// <summary>The microseconds of each stage in C++; empty if it cannot be built.</summary>
    private static Dictionary<string, double> MeasureRival(long sum)
    {
        var times = new Dictionary<string, double>(StringComparer.Ordinal);
        if (Rival.Build("bench/Capnp/Rival/addressbook.cpp", "addressbook.capnp") is { } path)
        {
            using var rival = new Child(path, []);
            while (rival.Output.ReadLine()?.Split(',') is [var stage, var time, var read])
            {
                // A stage that only writes has no sum.
                Invariant.Check(read == "0" || long.Parse(read, CultureInfo.InvariantCulture) == sum);
                times[stage] = double.Parse(time, CultureInfo.InvariantCulture);
            }
        }

        return times;
    }

    private static IEnumerable<(string Name, Func<long> Run)> Stages(
        MessageBuilder builder,
        MessageReader reader,
        PooledOutput plain,
        PooledOutput packed,
        long sum
    )
    {
        var (frame, packedFrame) = (plain.Written.ToArray(), packed.Written.ToArray());
        yield return ("build (string)", () =>
        {
            builder.Reset();
            AddressBookWork.Build(builder);
            return sum;
        });
        yield return ("build", () =>
        {
            builder.Reset();
            AddressBookWork.BuildFromUtf8(builder);
            return sum;
        });
        yield return ("read", () =>
        {
            reader.Open(frame);
            return AddressBookWork.Read(reader);
        });
        yield return ("all four", () =>
        {
            builder.Reset();
            AddressBookWork.BuildFromUtf8(builder);
            plain.Clear();
            builder.WriteTo(plain);
            reader.Open(plain.Written);
            return AddressBookWork.Read(reader);
        });
        yield return ("packed write", () =>
        {
            builder.Reset();
            AddressBookWork.BuildFromUtf8(builder);
            packed.Clear();
            builder.WritePackedTo(packed);
            return sum;
        });
        yield return ("packed read", () =>
        {
            reader.OpenPacked(packedFrame);
            return AddressBookWork.Read(reader);
        });
    }

    private static bool Measure(string name, int count, Func<long> stage, long sum, double rival)
    {
        // Runs until the JIT has recompiled the hot methods.
        var warm = Stopwatch.StartNew();
        for (var i = 0; i < count || warm.ElapsedMilliseconds < count; i++)
        {
            _ = stage();
        }

        var best = double.MaxValue;
        var isRight = true;
        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var batch = 0; batch < count; batch++)
        {
            var start = Stopwatch.GetTimestamp();
            for (var i = 0; i < RoundsOfBatch; i++)
            {
                isRight &= stage() == sum;
            }

            best = Math.Min(best, Stopwatch.GetElapsedTime(start).TotalMicroseconds / RoundsOfBatch);
        }

        var bytes = GC.GetAllocatedBytesForCurrentThread() - before;
        var compared = rival == 0 ? "- | -" : string.Create(CultureInfo.InvariantCulture, $"{rival:0.0} us | {best / rival:0.00}");
        Console.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"| {name} | {best:0.0} us | {compared} | {bytes} bytes{(bytes == 0 ? "" : " FAIL")}{(isRight ? "" : " WRONG SUM")} |"
            )
        );
        return isRight && bytes == 0;
    }
}
