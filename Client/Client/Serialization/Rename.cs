using System.Text.Json;

namespace Wetware.Client.Serialization;

/// <summary>Stored data that has no member, beside a new member that could hold it.</summary>
/// <param name="Shape">The type with the new member.</param>
/// <param name="Gone">The name of the data.</param>
/// <param name="Added">The new member.</param>
/// <param name="Start">In a message, the position of the object.</param>
internal sealed record Rename(Shape Shape, string Gone, Member Added, int Start = 0)
{
    public JsonException ToException() =>
        new(
            $"{Shape.Name}.{Gone} is gone and {Shape.Name}.{Added.SourceName} is new. For a rename, mark {NameToMark} with "
                + $"[JsonPropertyName(\"{Gone}\")]. To drop the data, keep a member {Gone} with [JsonIgnore]"
        );

    /// <summary>A snapshot has some members under the names of their fields.</summary>
    private string NameToMark => Added.StoredName == Added.Name ? Added.SourceName : $"its field {Added.Field!.Name}";
}
