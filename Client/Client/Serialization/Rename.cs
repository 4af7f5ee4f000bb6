using System.Text.Json;

namespace Wetware.Client.Serialization;

/// <summary>Stored data that has no member, beside a new member that could hold it.</summary>
/// <param name="Shape">The type with the new member.</param>
/// <param name="Gone">The name of the data.</param>
/// <param name="Added">The new member.</param>
internal sealed record Rename(Shape Shape, string Gone, Member Added)
{
    /// <summary>Other programs choose the names of unknown members. A longer one is cut.</summary>
    private const int NameCharsMax = 128;

    public JsonException ToException()
    {
        if (Array.Find(Shape.Members, one => one.Role == MemberRole.Computed && one.Name == Gone) is { } view)
        {
            var remedy =
                Added.Field is { } field && MemberFinder.Fits(Shape, field, view.Property!)
                    ? $"mark {Added.SourceName} with [JsonPropertyName(\"{Gone}\")], and {view.SourceName} with [JsonIgnore]"
                    : $"give {view.SourceName} a private setter that fills it";
            return new($"the stored {Shape.Name}.{Gone} would leave {Shape.Name}.{Added.SourceName} empty; {remedy}");
        }

        var gone = string.Concat(Gone.Take(NameCharsMax).Select(static one => char.IsControl(one) ? ' ' : one));
        return new(
            $"{Shape.Name}.{gone} is gone and {Shape.Name}.{Added.SourceName} is new. For a rename, mark {Added.SourceName} with "
                + $"[JsonPropertyName(\"{gone}\")]. To drop the data, keep a member {gone} with [JsonIgnore]"
                + (Shape.ExtensionData is null ? "" : $". If it is extension data, give {Added.SourceName} a default, or make it nullable")
        );
    }
}
