using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Wetware.AspNetCore.Requests;
using Wetware.Core;
using Wetware.Core.Text;
using Wetware.Protocol;

namespace Wetware.AspNetCore.Api.Contracts;

/// <summary>The JSON of the API. It refuses unknown and repeated fields, and ignores the settings of an embedding application.</summary>
internal static class ApiJson
{
    public static JsonSerializerOptions Options { get; } = Configure(new(JsonSerializerDefaults.Web));

    public static JsonSerializerOptions Configure(JsonSerializerOptions options)
    {
        options.NumberHandling = JsonNumberHandling.Strict;
        options.UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow;
        options.DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull;
        options.Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping;
        (options.AllowDuplicateProperties, options.RespectNullableAnnotations) = (false, true);
        options.Converters.Add(new JsonStringEnumConverter(JsonNamingPolicy.KebabCaseLower));
        options.Converters.Add(new TextConverter<TimeSpan>(Values.Duration, DurationText.Format));
        options.Converters.Add(
            new TextConverter<ByteSize>(static text => new(SizeText.Parse<ulong>(text)), static size => SizeText.Format(size.Bytes))
        );
        options.Converters.Add(
            new TextConverter<DateTimeOffset>(Values.Date, static date =>
                date.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture)
            )
        );
        return options;
    }

    /// <summary>Deserializes a request body. An empty body counts as an empty object.</summary>
    /// <exception cref="WetwareException">The body is malformed, or has too many JSON tokens.</exception>
    public static T Read<T>(ReadOnlySpan<byte> body)
    {
        var json =
            body.IsEmpty ? "{}"u8
            : body.StartsWith(Encoding.UTF8.Preamble) ? body[Encoding.UTF8.Preamble.Length..]
            : body;
        try
        {
            Check(json);
            return JsonSerializer.Deserialize<T>(json, Options)!;
        }
        catch (JsonException failure)
        {
            var why =
                failure.Message.Contains("could not be mapped", StringComparison.Ordinal) ? "there is no such field"
                : failure.Message.Contains("could not be converted", StringComparison.Ordinal)
                    ? "the value has the wrong type, encoding or range"
                : failure.Message.Contains("nullability annotation", StringComparison.Ordinal) ? "the field cannot be null"
                : JsonErrors.Explain(failure).Replace(typeof(ApiJson).Namespace + ".", "", StringComparison.Ordinal);
            throw Values.Invalid($"the JSON body is invalid{(failure.Path is { } path ? " at " + path : "")}: {why}");
        }
    }

    /// <summary>
    /// Rejects what the serializer would accept: too many JSON tokens, and null as the whole body or as an element of a list.
    /// </summary>
    private static void Check(ReadOnlySpan<byte> json)
    {
        var (count, last) = (0, JsonTokenType.None);
        for (var reader = new Utf8JsonReader(json); reader.Read(); count++)
        {
            last =
                reader.TokenType != JsonTokenType.Null || last == JsonTokenType.PropertyName
                    ? reader.TokenType
                    : throw new JsonException("only a field can be null");
        }

        PeerText.Require("the body's number of names and values", count, ExceededLimit.Of(HttpLimits.JsonTokensMax));
    }

    /// <summary>Converts a JSON string or number with the same parser that the command line uses.</summary>
    private sealed class TextConverter<T>(Func<string, T> read, Func<T, string> write) : JsonConverter<T>
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            try
            {
                return read(
                    reader.TokenType == JsonTokenType.Number ? Encoding.UTF8.GetString(reader.ValueSpan) : reader.GetString() ?? "null"
                );
            }
            catch (ValueException failure)
            {
                throw new JsonException("it " + failure.Message, failure);
            }
        }

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) => writer.WriteStringValue(write(value));
    }
}
