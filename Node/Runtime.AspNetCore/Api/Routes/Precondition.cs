using System.Globalization;
using Microsoft.Net.Http.Headers;
using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;

namespace Wetware.AspNetCore.Api.Routes;

/// <summary>
/// Evaluates the headers If-Match and If-None-Match (RFC 9110, section 13.1) against the revision of a key. A missing key has revision 0.
/// </summary>
internal sealed class Precondition(ApiCall call)
{
    private readonly IList<EntityTagHeaderValue>? _match = Read(call, IfMatch);
    private readonly IList<EntityTagHeaderValue>? _noneMatch = Read(call, IfNoneMatch);

    public static Parameter<string> IfMatch { get; } = Parameter.Header("If-Match", "The ETag that the key must have; * if it must exist.");

    public static Parameter<string> IfNoneMatch { get; } =
        Parameter.Header("If-None-Match", "An ETag that the key must not have; * if it must not exist.");

    /// <summary>The revision that meets the condition, if exactly one does; otherwise null.</summary>
    public ulong? Revision =>
        (_match, _noneMatch) switch
        {
            ([{ IsWeak: false } only], null) when RevisionOf(only) is > 0 and var revision => revision,
            (null, [{ Tag.Value: "*" }]) => 0,
            _ => null,
        };

    /// <summary>Whether the key must be read first to evaluate the condition. A command can only check for one exact revision.</summary>
    public bool NeedsRead => (_match ?? _noneMatch) is not null && Revision is null;

    public bool Matches(ulong revision) => _match?.Any(tag => !tag.IsWeak && Names(tag, revision)) ?? true;

    public bool Excludes(ulong revision) => _noneMatch?.Any(tag => Names(tag, revision)) ?? false;

    private static bool Names(EntityTagHeaderValue tag, ulong revision) => revision > 0 && (tag.Tag == "*" || RevisionOf(tag) == revision);

    private static ulong RevisionOf(EntityTagHeaderValue tag) =>
        !tag.Tag.StartsWith("\"0", StringComparison.Ordinal)
        && ulong.TryParse(tag.Tag.AsSpan().Trim('"'), NumberStyles.None, CultureInfo.InvariantCulture, out var revision)
            ? revision
            : 0;

    /// <summary>
    /// Parses the ETags of a header; null if it is absent. An unquoted number is accepted too, because shells remove quotes.
    /// </summary>
    private static IList<EntityTagHeaderValue>? Read(ApiCall call, Parameter<string> header) =>
        call.Get(header) is not { } text ? null
        : EntityTagHeaderValue.TryParseStrictList([text.Length > 0 && text.All(char.IsAsciiDigit) ? $"\"{text}\"" : text], out var tags)
            ? tags
        : throw Values.Invalid($"'{header.Name}' must be * or an ETag such as \"12\", not '{text}'");
}
