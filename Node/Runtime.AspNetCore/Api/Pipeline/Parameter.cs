using Microsoft.AspNetCore.Http;
using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Requests;
using Wetware.Core;
using Wetware.Core.Text;
using Wetware.Protocol;
using Wetware.Protocol.Members;

namespace Wetware.AspNetCore.Api.Pipeline;

/// <summary>An optional query parameter or header of a request.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Help">What it means.</param>
/// <param name="Type">The type of its value. A parameter of an array type can appear more than once.</param>
internal record Parameter(string Name, string Help, Type Type)
{
    public static Parameter<TimeSpan?> Wait { get; } =
        Duration("wait", "How long to wait: up to 60s. The default is 0.", TimeSpan.Zero, HttpLimits.WaitMax);

    public static Parameter<int?> PlacementGroup { get; } =
        Number("placementGroup", "The placement group of the keys and locks. The default is 1.", 1, GroupInfo.GroupsMax);

    public static Parameter<string> IdempotencyKey { get; } =
        new(
            "Idempotency-Key",
            "A unique text. Repeats of the request with it, at any node within an hour, take effect once.",
            static text =>
                text.Trim('"') is { Length: > 0 and <= IdempotencyRules.KeyCharsMax } key
                    ? key
                    : throw new ValueException($"1 to {IdempotencyRules.KeyCharsMax} characters", text)
        )
        {
            IsHeader = true,
        };

    public bool IsHeader { get; init; }

    public static Parameter<string> Text(string name, string help) => new(name, help, static text => text);

    public static Parameter<string> Header(string name, string help) => Text(name, help) with { IsHeader = true };

    public static Parameter<bool> Flag(string name, string help) =>
        new(name, help, static text => text.Length == 0 || BooleanText.Parse(text));

    public static Parameter<int?> Number(string name, string help, int min, int max) =>
        new(name, help, text =>
            NumberText.Whole(text) is var number && number >= min && number <= max
                ? (int)number
                : throw new ValueException($"from {min} to {max}", text)
        );

    public static Parameter<ulong?> Offset(string name, string help) => new(name, help, static text => NumberText.Whole<ulong>(text));

    public static Parameter<TimeSpan?> Duration(string name, string help) => new(name, help, static text => Values.Duration(text));

    public static Parameter<TimeSpan?> Duration(string name, string help, TimeSpan min, TimeSpan max) =>
        new(name, help, text =>
            DurationText.Parse(text) is var time && time >= min && time <= max
                ? time
                : throw new ValueException($"from {DurationText.Format(min)} to {DurationText.Format(max)}", text)
        );
}

/// <summary>A parameter with the function that parses its value.</summary>
internal sealed record Parameter<T>(string Name, string Help, Func<string, T> Read)
    : Parameter(Name, Help, Nullable.GetUnderlyingType(typeof(T)) ?? typeof(T))
{
    /// <summary>Its value in a request; the default if it is absent.</summary>
    /// <exception cref="WetwareException">It is malformed or repeated.</exception>
    public T? In(HttpRequest request)
    {
        var values = IsHeader ? request.Headers[Name] : request.Query[Name];
        try
        {
            return values.Count switch
            {
                0 => default,
                1 => Read(values.ToString()),
                _ => throw Values.Invalid($"'{Name}' is given {values.Count} times"),
            };
        }
        catch (ValueException failure)
        {
            var hasLostPlus = Type == typeof(DateTimeOffset) && values.ToString().Contains(' ', StringComparison.Ordinal);
            throw Values.Invalid($"'{Name}' {failure.Message}{(hasLostPlus ? "; in a URL, write + as %2B" : "")}");
        }
    }
}
