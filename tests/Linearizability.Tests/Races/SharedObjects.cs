using System.Buffers;
using System.Buffers.Binary;
using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Globalization;
using System.Resources;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using System.Xml.Serialization;

namespace Wetware.Linearizability.Tests.Races;

/// <summary>Pairs of things that two threads do with one object of the base library.</summary>
internal static class SharedObjects
{
    /// <summary>Each pair needs a lock.</summary>
    public static Dictionary<string, Func<(Action, Action)>> Unsafe() =>
        new()
        {
            ["released resources"] = () => On(Resources(), texts => texts.ReleaseAllResources(), Translate),
            ["serializer events"] = () => Twice(new XmlSerializer(typeof(int)), xml => xml.UnknownNode += (_, _) => { }),
            ["lazy without a lock"] = () => Twice(new Lazy<object>(isThreadSafe: false), lazy => _ = lazy.Value),
            ["array enumerator"] = () => Twice(EnumeratorOf(new int[2]), items => items.MoveNext()),
            ["immutable array enumerator"] = () => Twice(EnumeratorOf((ImmutableArray<int>)[1]), items => items.MoveNext()),
            ["immutable stack enumerator"] = () => Twice(EnumeratorOf((ImmutableStack<int>)[1]), items => items.MoveNext()),
            ["concurrent enumerator"] = () => Twice(EnumeratorOf(new ConcurrentQueue<int>(List())), items => items.MoveNext()),
            ["converters"] = () => Twice(new JsonSerializerOptions(), options => options.Converters.Add(new JsonStringEnumConverter())),
            ["collection builder"] = () => Twice(new ReadOnlyCollectionBuilder<int>(), builder => builder.Add(1)),
            ["first header"] = () => On(new HttpClient(new EchoHandler()), client => client.DefaultRequestHeaders.Add("a", "b"), Request),
            ["posted value"] = () => On(List(), list => list.Add(1), list => _ = Client().PostAsJsonAsync("http://localhost/", list)),
            ["tags"] = () => Twice(new System.Diagnostics.ActivityTagsCollection(), tags => tags["a"] = 1),
            ["text elements"] = () => Twice(StringInfo.GetTextElementEnumerator("ab"), elements => elements.MoveNext()),
            ["nullability"] = () =>
                Twice(new System.Reflection.NullabilityInfoContext(), context => context.Create(typeof(Page).GetProperties()[0])),
            ["values"] = () => On(Map(), map => map[2] = 2, map => _ = map.Values.ToList()),
            ["query"] = () =>
                On(Map(), map => map.Remove(1), map => _ = map.Where(pair => pair.Value > 0).Select(pair => pair.Key).ToList()),
            ["any"] = () => On(Map(), map => map.Remove(1), map => _ = map.Any(pair => pair.Value > 9)),
            ["count of a query"] = () => On(List(), list => list.Add(1), list => _ = list.Where(one => one > 0).Distinct().Count()),
            ["default if empty"] = () => On(List(), list => list.Add(1), list => _ = list.DefaultIfEmpty().Max()),
            ["copy"] = () => On(List(), list => list.Add(1), list => _ = new List<int>(list)),
            ["add range"] = () => On(List(), list => list.Add(1), list => List().AddRange(list)),
            ["join"] = () => On(List(), list => list.Add(1), list => _ = string.Join(",", list)),
            ["wrapper"] = () => Through(List(), list => list.AsReadOnly(), list => list.Add(1), view => _ = view[0]),
            ["enumerator"] = () => Through(Map(), map => new[] { map.GetEnumerator() }, map => map.Remove(1), one => one[0].MoveNext()),
            ["shared enumerator"] = () => Twice(((IEnumerable<int>)List()).GetEnumerator(), items => items.MoveNext()),
            ["subclass"] = () => Twice(new Table(), table => table[1] = 1),
            ["generic"] = () => Twice(List(), Append),
            ["method group"] = () => Twice<Action<int>>(List().Add, add => add(1)),
            ["marshal"] = () => Twice(Map(), map => CollectionsMarshal.GetValueRefOrAddDefault(map, 5, out _)),
            ["observable"] = () => Twice(new ObservableCollection<int>(), items => items.Add(1)),
            ["priority queue"] = () => Twice(new PriorityQueue<int, int>(), queue => queue.Enqueue(1, 1)),
            ["sorted"] = () => On(new SortedDictionary<int, int>(), map => map[1] = 1, map => _ = map.Keys.FirstOrDefault()),
            ["bits"] = () => On(new BitArray(8), bits => bits[0] = true, bits => bits[1] = true),
            ["hashtable"] = () => Twice(new Hashtable(), table => table[1] = 1),
            ["builder"] = () => Twice(ImmutableList.CreateBuilder<int>(), builder => builder.Add(1)),
            ["json"] = () => Twice(new JsonObject(), json => json["a"] = 1),
            ["serializer"] = () => On(List(), list => list.Add(1), list => JsonSerializer.Serialize(new Page(list))),
            ["xml"] = () => On(new XElement("a"), xml => xml.Add(new XElement("b")), xml => _ = xml.Elements().Count()),
            ["hash"] = () => Twice(SHA256.Create(), hash => hash.ComputeHash([1])),
            ["writer"] = () => Twice(new StreamWriter(new MemoryStream()), writer => writer.WriteLine("a")),
            ["stream argument"] = () => Twice(new MemoryStream(), stream => JsonSerializer.Serialize(stream, 1)),
            ["buffer"] = () => Twice(new ArrayBufferWriter<byte>(), buffer => buffer.Write(new byte[1])),
            ["text"] = () => On(new StringBuilder(), text => text.Append('a'), text => _ = text.ToString()),
            ["random"] = () => Twice(new Random(1), random => random.Next()),
            ["headers"] = () => Twice(new HttpClient(), client => client.DefaultRequestHeaders.Add("a", "b")),
            ["part of a safe object"] = () => On(Client(), client => client.DefaultRequestHeaders.Clear(), Request),
            ["part of an unsafe object"] = () =>
                On(new HttpRequestMessage(), request => request.Headers.Add("a", "b"), request => _ = request.ToString()),
            ["sort"] = () => Twice(new int[3], items => Array.Sort(items)),
            ["scratch span"] = () => Twice(new byte[8], bytes => BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(4), 1)),
            ["span and array"] = () => On(new byte[8], bytes => bytes.AsSpan(4).Fill(1), bytes => Convert.ToHexString(bytes)),
            ["copy target"] = () => On(new int[4], items => Array.Copy(new int[2], 0, items, 2, 2), items => _ = items.Sum()),
            ["memory"] = () => Twice(new byte[2], bytes => new byte[2]
                        .AsMemory()
                        .CopyTo(bytes)),
            ["read buffer"] = () => Twice(new byte[2], bytes => new MemoryStream([1, 2]).ReadExactly(bytes, 0, 2)),
            ["serialized item"] = () =>
                Through(
                    List(),
                    list => new { Pages = new List<Page> { new(list) } },
                    list => list.Add(1),
                    book => JsonSerializer.Serialize(book)
                ),
            ["serialized value"] = () =>
                Through(
                    List(),
                    list => new Dictionary<int, object[]> { [1] = [list] },
                    list => list.Add(1),
                    map => JsonSerializer.Serialize(map)
                ),
            ["select many"] = () =>
                Through(List(), list => new[] { list }, list => list.Add(1), lists => _ = lists.SelectMany(one => one).Sum()),
            ["xml child"] = () =>
                Through(
                    new XElement("c"),
                    child => new XElement("a", new XElement("b", child)),
                    child => child.Add("d"),
                    root => _ = root.ToString()
                ),
            ["xml descendants"] = () =>
                Through(
                    new XElement("c"),
                    child => new XElement("a", child),
                    child => child.Add("d"),
                    root => _ = root.Descendants().Count()
                ),
            ["json child"] = () =>
                Through(new JsonArray(), child => new JsonObject { ["a"] = child }, child => child.Clear(), root => root.ToJsonString()),
            ["wrapped stream"] = () => Twice(new MemoryStream(), stream => new BinaryWriter(stream).Write(1)),
            ["wrapped builder"] = () => Twice(new StringBuilder(), text => new StringWriter(text, null).Write('a')),
            ["wrapped transform"] = () =>
                Twice(Aes.Create().CreateEncryptor(), one => new CryptoStream(Stream.Null, one, CryptoStreamMode.Write).WriteByte(1)),
            ["matches"] = () => Twice(new Regex("a", RegexOptions.None, TimeSpan.FromHours(1)).Matches("aa"), matches => _ = matches[1]),
        };

    /// <summary>None of these pairs needs a lock.</summary>
    public static Dictionary<string, Func<(Action, Action)>> Safe() =>
        new()
        {
            ["resources"] = () => Twice(Resources(), Translate),
            ["xml serializer"] = () => Twice(new XmlSerializer(typeof(int)), xml => xml.Serialize(TextWriter.Null, 1)),
            ["lazy"] = () => Twice(new Lazy<object>(), lazy => _ = lazy.Value),
            ["created lazy"] = () => Twice(Used(new(isThreadSafe: false)), lazy => _ = lazy.Value),
            ["faulted lazy"] = () => Twice(Used(new(() => throw new IOException(), isThreadSafe: false)), lazy => Used(lazy)),
            ["own enumerators"] = () =>
                Twice<IEnumerable<int>[]>(
                    [
                        new int[1],
                        (int[])[],
                        (ImmutableArray<int>)[],
                        (ImmutableStack<int>)[],
                        (ImmutableQueue<int>)[],
                        new ConcurrentQueue<int>(),
                    ],
                    all => Array.ForEach(all, items => EnumeratorOf(items).MoveNext())
                ),
            ["converters"] = () =>
                Twice(new JsonSerializerOptions { Converters = { new JsonStringEnumConverter() } }, options =>
                    JsonSerializer.Serialize(1, options)
                ),
            ["reads"] = () => Twice(Map(), map => _ = (map.Values.Sum(), map.ContainsKey(1), map.ToList(), JsonSerializer.Serialize(map))),
            ["shared query"] = () =>
                Twice(List().Where(one => one > 0).OrderBy(one => one), query => _ = query.ToList().Count + query.First()),
            ["empty"] = () => Twice(new List<int>().AsEnumerable(), items => items.GetEnumerator().MoveNext()),
            ["count"] = () => On(List(), list => list.Add(1), list => _ = list.Count + list.AsEnumerable().Count()),
            ["items"] = () => On(List(), list => list[0] = 1, list => list[1] = 1),
            ["stored"] = () =>
                On(List(), list => list.Add(1), list => _ = (Task.FromResult(list), list.Select(one => one), list.AsReadOnly())),
            ["items of a view"] = () =>
                Through(List(), list => new List<List<int>> { list }.Where(_ => true), list => list.Add(1), lists => _ = lists.ToList()),
            ["hashtable"] = () => On(new Hashtable(), table => table[1] = 1, table => _ = table[1]),
            ["synchronized"] = () =>
                Twice(TextWriter.Synchronized(new StringWriter(CultureInfo.InvariantCulture)), text => text.Write('a')),
            ["locked override"] = () => Twice(new LockedItems(), items => items.Add(1)),
            ["locked stream"] = () => Twice<Stream>(new LockedStream(), stream => stream.WriteByte(1)),
            ["concurrent"] = () => Twice(new ConcurrentQueue<int>(), queue => queue.Enqueue(queue.ToList().Count)),
            ["subclass of a safe type"] = () => Twice(new Waiter(), waiter => waiter.TrySetResult()),
            ["shared random"] = () => Twice(Random.Shared, random => random.Next()),
            ["regex"] = () => Twice(new Regex("a+", RegexOptions.None, TimeSpan.FromHours(1)), regex => regex.Replace("aa", "b")),
            ["encoding"] = () => Twice(Encoding.UTF8, encoding => encoding.GetBytes("a")),
            ["uri"] = () => Twice(new Uri("http://a/b"), uri => _ = uri.MakeRelativeUri(uri)),
            ["requests"] = () => Twice(Client(), Request),
            ["pool"] = () => Twice(ArrayPool<byte>.Shared, pool => pool.Return(pool.Rent(1))),
            ["json reads"] = () => Twice(new JsonObject { ["a"] = 1 }, json => _ = json["a"]!.GetValue<int>() + json.ToJsonString().Length),
            ["copy on write"] = () => On(new[] { Map() }, slot => slot[0] = new(slot[0]) { [2] = 2 }, slot => _ = slot[0].Values.Sum()),
            ["handed over"] = () =>
                On(
                    new ConcurrentQueue<List<int>>(),
                    queue => queue.Enqueue([1, 2]),
                    queue => (queue.TryDequeue(out var list) ? list : []).Add(3)
                ),
            ["halves"] = () => On(new byte[8], bytes => BinaryPrimitives.WriteInt32BigEndian(bytes, 1), bytes => bytes.AsSpan(4).Fill(1)),
            ["copied halves"] = () =>
                On(
                    new int[4],
                    items =>
                        new int[2]
                            .AsSpan()
                            .CopyTo(items),
                    items => Array.Copy(new int[2], 0, items, 2, 2)
                ),
            ["sorted halves"] = () => On(new int[4], items => Array.Sort(items, 0, 2), items => Array.Clear(items, 2, 2)),
            ["key"] = () => Twice(new byte[16], key => _ = (HMACSHA256.HashData(key, key), key.AsSpan().IndexOf((byte)1), key.Clone())),
            ["own stacks"] = () => Twice(0, _ => Random.Shared.NextBytes(stackalloc byte[4])),
            ["xml siblings"] = () =>
                On(XElement.Parse("<a><b/><c/></a>"), root => root.Element("b")!.Add("d"), root => _ = root.Element("c")!.ToString()),
            ["found matches"] = () =>
                Twice(Filled(new Regex("a", RegexOptions.None, TimeSpan.FromHours(1)).Matches("aa")), matches => _ = matches[1]),
            ["table copy"] = () => Twice(new System.Data.DataTable(), table => _ = (table.Rows.Count, table.Copy())),
            ["flag"] = () =>
                Through(List(), list => (List: list, Done: new bool[1]), _ => { }, Publish, both => (both.Done[0] ? both.List : []).Add(1)),
        };

    private static Dictionary<int, int> Map() => new() { [1] = 1 };

    private static MatchCollection Filled(MatchCollection matches)
    {
        Assert.Equal(2, matches.Count);
        return matches;
    }

    private static Lazy<object> Used(Lazy<object> lazy)
    {
        _ = Record.Exception(() => lazy.Value);
        return lazy;
    }

    private static IEnumerator<int> EnumeratorOf(IEnumerable<int> items) => items.GetEnumerator();

    private static ResourceManager Resources() => new("System.Private.CoreLib.Strings", typeof(object).Assembly);

    private static void Translate(ResourceManager texts) => texts.GetString("Arg_DivideByZero", CultureInfo.InvariantCulture);

    private static HttpClient Client() => new(new EchoHandler()) { DefaultRequestHeaders = { { "a", "b" } } };

    private static void Request(HttpClient client) => client.Send(new(HttpMethod.Get, "http://localhost/"));

    private static List<int> List() => [1, 2];

    private static void Append<T>(T items)
        where T : ICollection<int> => items.Add(1);

    private static void Publish((List<int> List, bool[] Done) both)
    {
        both.List.Add(1);
        both.Done[0] = true;
    }

    private static (Action, Action) Twice<T>(T shared, Action<T> use) => On(shared, use, use);

    private static (Action, Action) On<T>(T shared, Action<T> first, Action<T> second) => (() => first(shared), () => second(shared));

    private static (Action, Action) Through<T, TView>(T shared, Func<T, TView> look, Action<T> first, Action<TView> second) =>
        Through(shared, look, first, _ => { }, second);

    private static (Action, Action) Through<T, TView>(
        T shared,
        Func<T, TView> look,
        Action<T> first,
        Action<TView> then,
        Action<TView> second
    )
    {
        var view = look(shared);
        return (First, () => second(view));

        void First()
        {
            first(shared);
            then(view);
        }
    }

    private sealed record Page(List<int> Items);

    private sealed class Waiter : TaskCompletionSource;

    private sealed class Table : Dictionary<int, int>;

    private sealed class LockedItems : Collection<int>
    {
        private readonly Lock _gate = new();

        protected override void InsertItem(int index, int item)
        {
            lock (_gate)
            {
                base.InsertItem(index, item);
            }
        }
    }

    private sealed class LockedStream : MemoryStream
    {
        private readonly Lock _gate = new();

        public override void WriteByte(byte value)
        {
            lock (_gate)
            {
                base.WriteByte(value);
            }
        }
    }
}
