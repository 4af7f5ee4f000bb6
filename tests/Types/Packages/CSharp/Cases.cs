using System.Text.Json;
using System.Text.Json.Serialization;
using CSharpFunctionalExtensions;
using ErrorOr;
using FSharpTypes;
using NodaTime;
using NodaTime.Serialization.SystemTextJson;
using OneOf;
using Vogen;
using Probes = (string, System.Func<object?>)[];
using Result = CSharpFunctionalExtensions.Result;

namespace Cases;

// Each case is judged by its probes alone, because the fields of these types are their packages' business. Its converters are the remedy
// that a refusal names.
public sealed record Holds<T>(T Value);

public static class FunctionalResult
{
    public static Holds<Result<int>> Make(int n, string s) => new(n % 2 == 0 ? Result.Success(n) : Result.Failure<int>($"e{s}"));

    public static Probes Probe(Holds<Result<int>> v, int n, string s) => [("Value", () => v.Value.Match(one => $"{one}", error => error))];
}

public static class FunctionalMaybe
{
    public static JsonConverter[] Converters => [Via.Of<Maybe<string>, string[]>(one => [.. one.ToList()], all => all.TryFirst())];

    public static Holds<Maybe<string>> Make(int n, string s) => new(n % 2 == 0 ? Maybe.From(s) : Maybe<string>.None);

    public static Probes Probe(Holds<Maybe<string>> v, int n, string s) => [("Value", () => v.Value.GetValueOrDefault("none"))];
}

public sealed class Coupon(string code) : ValueObject
{
    public string Code { get; } = code;

    protected override IEnumerable<object> GetEqualityComponents() => [Code];
}

public static class FunctionalValueObject
{
    public static JsonConverter[] Converters => [Via.Of<Coupon, string>(one => one.Code, code => new(code))];

    public static Holds<HashSet<Coupon>> Make(int n, string s) => new([new(s), new($"{n}")]);

    public static Probes Probe(Holds<HashSet<Coupon>> v, int n, string s) => [("Value", () => v.Value.Contains(new(s)))];
}

public sealed class Customer(long id, string name) : Entity<long>(id)
{
    public string Name { get; } = name;
}

public static class FunctionalEntity
{
    public static Customer Make(int n, string s) => new(n, s);

    public static Probes Probe(Customer v, int n, string s) => [("Id", () => (v.Id, v.Name, v == new Customer(n, "")))];
}

public static class ErrorOrValue
{
    public static JsonConverter[] Converters =>
        [
            Via.Of<ErrorOr<int>, (int Value, string[] Codes)>(
                one => one.IsError ? (0, [.. one.Errors.Select(error => error.Code)]) : (one.Value, []),
                pair => pair.Codes is [] ? pair.Value : pair.Codes.Select(code => Error.NotFound(code)).ToList()
            ),
        ];

    public static Holds<ErrorOr<int>> Make(int n, string s) => new(n % 2 == 0 ? n : Error.NotFound(s));

    public static Probes Probe(Holds<ErrorOr<int>> v, int n, string s) =>
        [("Value", () => v.Value.Match(one => $"{one}", errors => $"{errors[0].Type} {errors[0].Code}"))];
}

public static class FluentResult
{
    public static JsonConverter[] Converters =>
        [
            Via.Of<FluentResults.Result<int>, (int Value, string[] Errors)>(
                one => (one.ValueOrDefault, [.. one.Errors.Select(error => error.Message)]),
                pair => pair.Errors is [] ? FluentResults.Result.Ok(pair.Value) : FluentResults.Result.Fail<int>(pair.Errors)
            ),
        ];

    public static Holds<FluentResults.Result<int>> Make(int n, string s) =>
        new(n % 2 == 0 ? FluentResults.Result.Ok(n) : FluentResults.Result.Fail<int>(s));

    public static Probes Probe(Holds<FluentResults.Result<int>> v, int n, string s) =>
        [("Value", () => v.Value.IsSuccess ? $"{v.Value.Value}" : v.Value.Errors.Single().Message)];
}

public static class OneOfTwo
{
    public static JsonConverter[] Converters =>
        [
            Via.Of<OneOf<int, string>, (int? Number, string? Text)>(
                one => one.Match<(int?, string?)>(n => (n, null), s => (null, s)),
                pair => pair.Number is { } n ? n : pair.Text!
            ),
        ];

    public static Holds<OneOf<int, string>> Make(int n, string s) => new(n % 2 == 0 ? n : s);

    public static Probes Probe(Holds<OneOf<int, string>> v, int n, string s) =>
        [("Value", () => v.Value.Match(one => $"n{one}", one => $"s{one}"))];
}

[ValueObject<int>]
public readonly partial struct OrderId;

[ValueObject<string>]
public sealed partial class Sku;

public static class VogenIds
{
    public static Holds<(OrderId Id, Sku Sku)> Make(int n, string s) => new((OrderId.From(n), Sku.From($"x{s}")));

    public static Probes Probe(Holds<(OrderId Id, Sku Sku)> v, int n, string s) => [("Value", () => (v.Value.Id.Value, v.Value.Sku.Value))];
}

public static class VogenKeys
{
    public static Holds<Dictionary<OrderId, Sku>> Make(int n, string s) => new(new() { [OrderId.From(n)] = Sku.From($"x{s}") });

    public static Probes Probe(Holds<Dictionary<OrderId, Sku>> v, int n, string s) => [("Value", () => v.Value[OrderId.From(n)].Value)];
}

public static class NodaInstant
{
    public static JsonConverter[] Converters => [NodaConverters.InstantConverter, NodaConverters.DurationConverter];

    public static Holds<(Instant At, Duration For)> Make(int n, string s) => new((Instant.FromUnixTimeSeconds(n), Duration.FromMinutes(n)));

    public static Probes Probe(Holds<(Instant At, Duration For)> v, int n, string s) =>
        [("Value", () => (v.Value.At + v.Value.For).ToUnixTimeTicks())];
}

public static class NodaDateKeys
{
    public static JsonConverter[] Converters => [NodaConverters.LocalDateConverter];

    public static Holds<Dictionary<LocalDate, int>> Make(int n, string s) => new(new() { [new LocalDate(2030, 1, 1).PlusDays(n)] = n });

    public static Probes Probe(Holds<Dictionary<LocalDate, int>> v, int n, string s) =>
        [("Value", () => v.Value[new LocalDate(2030, 1, 1).PlusDays(n)])];
}

public static class NodaZoned
{
    public static JsonConverter[] Converters => [NodaConverters.CreateZonedDateTimeConverter(DateTimeZoneProviders.Tzdb)];

    public static Holds<ZonedDateTime> Make(int n, string s) =>
        new(Instant.FromUnixTimeSeconds(n).InZone(DateTimeZoneProviders.Tzdb["Europe/Berlin"]));

    public static Probes Probe(Holds<ZonedDateTime> v, int n, string s) =>
        [("Value", () => (v.Value.PlusHours(100_000).ToDateTimeOffset(), v.Value == Make(n, s).Value))];
}

public static class FSharpRecord
{
    public static JsonConverter[] Converters => [new JsonFSharpConverter()];

    public static Order Make(int n, string s) => Values.order(n, $"x{s}");

    public static Probes Probe(Order v, int n, string s) => [("Order", () => (Values.show(v), v.Equals(Make(n, s))))];
}

public static class FSharpStruct
{
    public static Point Make(int n, string s) => new(n, 2);

    public static Probes Probe(Point v, int n, string s) => [("Point", () => (v.X, v.Y))];
}

public static class FSharpUnion
{
    public static JsonConverter[] Converters => [new JsonFSharpConverter()];

    public static Bill Make(int n, string s) => Values.bill(n);

    public static Probes Probe(Bill v, int n, string s) => [("Payment", () => Values.show(v))];
}

public union NumberOrText(int, string);

public static class UnionOfValues
{
    public static JsonConverter[] Converters =>
        [
            Via.Of<NumberOrText, string>(
                static one => one.Value is int number ? $"{number}" : $"'{one.Value}",
                static text => text is ['\'', .. var rest] ? new NumberOrText(rest) : new NumberOrText(int.Parse(text))
            ),
        ];

    public static NumberOrText[] Make(int n, string s) => [n, s];

    public static Probes Probe(NumberOrText[] v, int n, string s) => [("Value", () => (v[0].Value, v[1].Value))];
}

public union ListOrFlag(List<int>, bool);

public static class UnionWithList
{
    public static JsonConverter[] Converters =>
        [Via.Of<ListOrFlag, List<int>>(static one => one.Value as List<int> ?? [], static list => list is [] ? new(true) : new(list))];

    public static ListOrFlag[] Make(int n, string s) => [new List<int>(capacity: 50) { n }, true];

    public static Probes Probe(ListOrFlag[] v, int n, string s) => [("Value", () => (((List<int>)v[0].Value!).Single(), v[1].Value))];
}

public sealed record Cat(string Name);

public sealed record Dog(string Name, int Legs);

public union Pet(Cat, Dog);

public sealed record Home(Pet Pet, Pet? Guest);

/// <summary>JSON writes both cases as objects, and cannot tell them apart.</summary>
public static class UnionOfRecords
{
    public static JsonConverter[] Converters =>
        [
            Via.Of<Pet, Dog>(
                static pet => pet.Value as Dog ?? new(((Cat)pet.Value!).Name, -1),
                static dog => dog.Legs < 0 ? new Pet(new Cat(dog.Name)) : new Pet(dog)
            ),
        ];

    public static Home Make(int n, string s) => n % 2 == 0 ? new(new Cat(s), null) : new(new Dog(s, n), new Pet(new Cat(s)));

    public static Probes Probe(Home v, int n, string s) => [("Pet", () => $"{v.Pet.Value}"), ("Guest", () => $"{v.Guest?.Value}")];
}

public sealed class Tally
{
    private int _count;

    public string Show() => $"{_count}";

    public override string ToString() => Show();

    public Tally Add(int count)
    {
        _count += count;
        return this;
    }
}

public union TallyOrText(Tally, string);

/// <summary>The loss is within a case.</summary>
public static class UnionWithHiddenField
{
    public static JsonConverter[] Converters =>
        [
            Via.Of<TallyOrText, string>(
                static one => one.Value is Tally tally ? tally.Show() : $"'{one.Value}",
                static text => text is ['\'', .. var rest] ? new TallyOrText(rest) : new TallyOrText(new Tally().Add(int.Parse(text)))
            ),
        ];

    public static TallyOrText[] Make(int n, string s) => [new Tally().Add(n), s];

    public static Probes Probe(TallyOrText[] v, int n, string s) => [("Value", () => (((Tally)v[0].Value!).Show(), v[1].Value))];
}

/// <summary>JSON has only its value.</summary>
[System.Runtime.CompilerServices.Union]
public sealed class Reading : System.Runtime.CompilerServices.IUnion
{
    public Reading(int value) => Value = value;

    public Reading(string value) => Value = value;

    public object? Value { get; }

    public int Sensor { get; init; }
}

public static class UnionWithFurtherField
{
    public static JsonConverter[] Converters =>
        [Via.Of<Reading, int[]>(static one => [(int)one.Value!, one.Sensor], static both => new(both[0]) { Sensor = both[1] })];

    public static Holds<Reading> Make(int n, string s) => new(new Reading(n) { Sensor = 3 });

    public static Probes Probe(Holds<Reading> v, int n, string s) => [("Value", () => (v.Value.Value, v.Value.Sensor))];
}

public static class FSharpUnionWithHiddenField
{
    public static JsonConverter[] Converters =>
        [Via.Of<Slot, int>(static one => int.Parse(((Slot.Full)one).secret.Show()), static count => Values.slot(count))];

    public static Shelf Make(int n, string s) => new(Values.slot(n));

    public static Probes Probe(Shelf v, int n, string s) => [("Slot", () => ((Slot.Full)v.Slot).secret.Show())];
}

public closed record Gate;

public sealed record Opened(int Percent) : Gate;

public sealed record Shut : Gate;

public static class ClosedHierarchy
{
    public static Gate[] Make(int n, string s) => [new Opened(n), new Shut()];

    public static Probes Probe(Gate[] v, int n, string s) => [("Gate", () => $"{v[0]} {v[1]}")];
}

public static class FSharpClass
{
    public static Counter Make(int n, string s) => new(n);

    public static Probes Probe(Counter v, int n, string s) => [("Count", () => v.Count)];
}

/// <summary>Makes a converter that writes a value as another one.</summary>
public static class Via
{
    public static JsonConverter Of<T, TStored>(Func<T, TStored> store, Func<TStored, T> load) => new Converter<T, TStored>(store, load);

    private sealed class Converter<T, TStored>(Func<T, TStored> store, Func<TStored, T> load) : JsonConverter<T>
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            load(JsonSerializer.Deserialize<TStored>(ref reader, options)!);

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize(writer, store(value), options);
    }
}
