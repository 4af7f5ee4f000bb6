using System.Collections.ObjectModel;
using System.Drawing;
using System.Numerics;
using System.Reflection;
using System.Text.Json;
using static Compare.Case;

namespace Compare;

/// <summary>Members that only reflection reaches.</summary>
internal static class ReflectionCases
{
    private static readonly JsonSerializerOptions s_json = new() { IncludeFields = true };

    public static void Run()
    {
        Show(() => RoundTrip<Shop.Invoice>("""{"Amount":250,"IsPaid":true}"""));
        Show(() => RoundTrip<Rectangle>("""{"X":1,"Y":2,"Width":30,"Height":40}"""));
        Show(() => RoundTrip<SizeF>("""{"Width":1.5,"Height":2}"""));
        Show(() => RoundTrip<Vector3>("""{"X":1,"Y":2,"Z":3}"""));
        Show(() => RoundTrip<(int, string)>("""{"Item1":1,"Item2":"a"}"""));
        Show(() => RoundTrip<Tuple<int, int, int>>("""{"Item1":1,"Item2":2,"Item3":3}"""));
        Show(() => RoundTrip<KeyValuePair<string, int>>("""{"Key":"a","Value":1}"""));
        Show(() => RoundTrip<ObservableCollection<int>>("[1,2]"));
        Show(() => RoundTrip<UriBuilder>("""{"Host":"tea.example","Port":81,"Path":"/a"}"""));
        Show(() => RoundTrip<Wetware.Client.LockOptions>("""{"Permits":3,"Owner":"me"}"""));
        Show(() => JsonSerializer.Serialize(new Complex(3, 4)));
        Show(() => JsonSerializer.Serialize(Color.FromArgb(1, 2, 3)));
        Show(() => JsonSerializer.Serialize(1..^2));
        Show(() => string.Join(' ', Hidden<Shop.Invoice>().Assembly.GetExportedTypes().Select(type => type.Name).Order()));
        Show(() => string.Join(' ', Hidden<Shop.Invoice>().GetMembers().Select(member => member.Name).Order()));
        Show(() => string.Join(' ', Hidden<Shop.Invoice>().GetProperties().Select(p => new NullabilityInfoContext().Create(p).ReadState)));
        Show(() =>
            string.Join(
                ' ',
                Hidden<DateTimeOffset>().GetProperties(BindingFlags.Public | BindingFlags.Instance).Select(p => p.Name).Order()
            )
        );
        Show(() => ((dynamic)new Shop.Invoice()).Describe());
    }

    private static string RoundTrip<T>(string json) => JsonSerializer.Serialize(JsonSerializer.Deserialize<T>(json, s_json), s_json);

    /// <summary>Returns a type in a way that the trimmer cannot follow.</summary>
    private static Type Hidden<T>() => new List<Type> { typeof(T) }[0];
}
