using System.Buffers;
using System.Collections;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.ComponentModel;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Linq.Expressions;
using System.Resources;
using System.Runtime.ExceptionServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using System.Xml.Serialization;

namespace Wetware.Linearizability.Tests.Races;

/// <summary>An object of each type that the race detector trusts, with a use that returns whether its result was right for a number.</summary>
internal static class SafeObjects
{
    public static (object Shared, Func<int, bool> Use)[] Create() => [.. Collections(), .. Texts(), .. Metadata(), .. Services()];

    private static IEnumerable<int> Numbers => Enumerable.Range(0, 64);

    private static (object, Func<int, bool>)[] Collections() =>
        [
            Of(Numbers.ToFrozenSet(), (set, n) => set.Contains(n)),
            Of(Numbers.ToFrozenDictionary(n => $"{n}"), (map, n) => map[$"{n}"] == n),
            Of(Numbers.ToImmutableDictionary(n => n), (map, n) => map.Remove(n).Values.Sum() == 2016 - n),
            Of(Numbers.ToImmutableSortedDictionary(n => n, n => n), (map, n) => map.Remove(n).Values.Sum() == 2016 - n),
            Of(Numbers.ToImmutableHashSet(), (set, n) => set.Remove(n).Sum() == 2016 - n),
            Of(Numbers.ToImmutableSortedSet(), (set, n) => set.Remove(n).Sum() == 2016 - n),
            Of(Numbers.ToImmutableList(), (list, n) => list.Add(n).Sum() == 2016 + n),
            Of(ImmutableStack.Create(1), (stack, n) => stack.Push(n).Sum() == 1 + n),
            Of(ImmutableQueue.Create(1).Enqueue(2).Enqueue(3), (queue, n) => queue.Dequeue().Enqueue(n).Sum() == 5 + n),
            Of(Numbers.ToLookup(n => n), (lookup, n) => lookup[n].Single() == n),
            Of(Numbers.GroupBy(_ => 0).First(), (group, n) => group.ElementAt(n) == n),
            Of(Hashtable.Synchronized([]), (table, n) => After(() => table.Add(n, n)) && table.Contains(n)),
            Of(Enumerable.Empty<int>().GetEnumerator(), (items, _) => !items.MoveNext()),
            Of(ArrayPool<int>.Create(), (pool, n) => pool.Rent(64) is var rented && Keeps(rented, n) && After(() => pool.Return(rented))),
            Of(MemoryPool<int>.Shared, (pool, n) => pool.Rent(64) is var rented && Keeps(rented.Memory.Span, n) && After(rented.Dispose)),
            Of(new Lazy<object>(), (lazy, _) => lazy.Value is var first && first == lazy.Value),
            Of(new WeakReference("a"), (weak, _) => After(() => weak.Target = "b") && weak.Target is "b"),
            Of(new WeakReference<string>("a"), (weak, _) =>
                After(() => weak.SetTarget("b")) && weak.TryGetTarget(out var one) && one == "b"
            ),
        ];

    private static (object, Func<int, bool>)[] Texts() =>
        [
            Of(SearchValues.Create("xyz"), (values, n) => "x".PadLeft(n + 1).AsSpan().IndexOfAny(values) == n),
            Of(Stream.Null, (stream, n) => After(() => stream.Write(new byte[n])) && stream.Position == 0),
            Of(StreamWriter.Null, (writer, n) => writer.WriteAsync(new char[n]).IsCompletedSuccessfully),
            Of(TextWriter.Null, (writer, n) => writer.WriteAsync(new char[n]).IsCompletedSuccessfully),
            Of(CompositeFormat.Parse("a{0}"), (format, n) => string.Format(null, format, n) == $"a{n}"),
            Of(HtmlEncoder.Default, (encoder, n) => encoder.Encode($"<{n}") == $"&lt;{n}"),
            Of(JsonNamingPolicy.SnakeCaseLower, (policy, n) => policy.ConvertName($"OneTwo{n}") == $"one_two{n}"),
            Of(new UTF8Encoding(), (encoding, n) => encoding.GetString(encoding.GetBytes($"é{n}")) == $"é{n}"),
            Of(StringComparer.OrdinalIgnoreCase, (comparer, n) => comparer.Equals($"a{n}", $"A{n}")),
            Of(new Regex("a+", RegexOptions.None, TimeSpan.FromHours(1)), (regex, n) => regex.Replace($"aa{n}a", "b") == $"b{n}b"),
            Of(new Uri("http://a/é/c?d"), (uri, n) => uri.Query == "?d" && new Uri(uri, $"{n}").AbsolutePath == $"/%C3%A9/{n}"),
            Of(XName.Get("a", "b"), (name, _) => name.ToString() == "{b}a"),
            Of(XNamespace.Get($"{Guid.NewGuid()}"), (space, n) => space.GetName($"a{n / 2}") == space + $"a{n / 2}"),
            Of(new XmlSerializer(typeof(int)), (xml, n) => n.Equals(xml.Deserialize(new XElement("int", n).CreateReader()))),
            Of(new JsonSerializerOptions(), (options, n) => JsonSerializer.Serialize<int[]>([n], options) == $"[{n}]"),
        ];

    private static (object, Func<int, bool>)[] Metadata() =>
        [
            Of(new EnumConverter(typeof(DayOfWeek)), (days, n) => days.GetStandardValues()!.Count == 7 && days.IsValid(n % 7)),
            Of(new Func<int, int>(Math.Abs), (function, n) => n.Equals(function.DynamicInvoke(-n))),
            Of<Expression<Func<int, int>>>(n => Math.Abs(n), (tree, n) => tree.Compile(preferInterpretation: true)(-n) == n),
            Of(typeof(Uri).Assembly, (assembly, _) => assembly.GetType("System.Uri") == typeof(Uri)),
            Of(typeof(string).GetProperty(nameof(string.Length))!, (length, n) => n.Equals(length.GetValue(new string('a', n)))),
            Of(new ResourceManager("System.Private.CoreLib.Strings", typeof(object).Assembly), (texts, _) =>
                texts.GetString("Arg_DivideByZero", null) is not null
            ),
            Of(ExceptionDispatchInfo.Capture(new IOException()), (thrown, _) => Record.Exception(thrown.Throw) == thrown.SourceException),
            Of(new HttpMethod("a"), (method, _) => method.GetHashCode() == new HttpMethod("A").GetHashCode()),
        ];

    private static (object, Func<int, bool>)[] Services() =>
        [
            Of(TimeProvider.System, (time, _) => time.GetElapsedTime(time.GetTimestamp()) >= TimeSpan.Zero),
            Of(TimeZoneInfo.CreateCustomTimeZone("a", TimeSpan.FromHours(1), "a", "a"), (zone, n) =>
                zone.GetUtcOffset(DateTime.UnixEpoch.AddYears(n)).Hours == 1
            ),
            Of(Random.Shared, (random, _) => random.NextInt64() != 0),
            Of(RandomNumberGenerator.Create(), (random, n) =>
                new byte[n] is var bytes && After(() => random.GetNonZeroBytes(bytes)) && !bytes.Contains((byte)0)
            ),
            Of(new ActivitySource("unheard"), (source, _) => source.StartActivity("a") is null),
            Of(new System.Diagnostics.Tracing.EventSource($"unheard{Guid.NewGuid():N}"), (events, n) =>
                After(() => events.Write($"{n}")) && !events.IsEnabled() && events.ConstructionException is null
            ),
            Of(new Activity("a"), (activity, n) => n.Equals(activity.SetTag($"{n}", n).GetTagItem($"{n}"))),
            Of(new DiagnosticListener("a"), (events, _) =>
                events.Subscribe(new Observer()) is var one && events.IsEnabled() && After(one.Dispose)
            ),
            Of(new Meter("a"), (meter, n) =>
                meter.CreateCounter<int>($"{n / 2}") is var first && first == meter.CreateCounter<int>(first.Name)
            ),
            Of(new Meter("a").CreateCounter<int>("b"), (counter, n) => After(() => counter.Add(n)) && !counter.Enabled),
            Of(new HttpClient(new EchoHandler()), (http, n) =>
                http.Send(new(HttpMethod.Get, $"http://localhost/{n}")).ReasonPhrase == $"/{n}"
            ),
            Of<IProgress<Action>>(new Progress<Action>(action => action()), (progress, _) =>
            {
                var reported = new TaskCompletionSource();
                progress.Report(reported.SetResult);
                return reported.Task.Wait(TimeSpan.FromMinutes(1));
            }),
        ];

    private static (object, Func<int, bool>) Of<T>(T shared, Func<T, int, bool> use)
        where T : class => (shared, number => use(shared, number));

    private static bool After(Action action)
    {
        action();
        return true;
    }

    private static bool Keeps(Span<int> buffer, int number)
    {
        buffer.Fill(number);
        Thread.SpinWait(20);
        return !buffer.ContainsAnyExcept(number);
    }

    private sealed class Observer : IObserver<KeyValuePair<string, object?>>
    {
        public void OnCompleted() { }

        public void OnError(Exception error) { }

        public void OnNext(KeyValuePair<string, object?> value) { }
    }
}
