using System.CommandLine;

namespace Wetware.Tooling;

/// <summary>A command-line option whose value is a count.</summary>
internal sealed class CountOption : Option<int>
{
    /// <summary>Makes the option.</summary>
    /// <param name="name">The name of the option.</param>
    /// <param name="otherwise">The default.</param>
    /// <param name="description">The description.</param>
    /// <param name="min">The smallest valid count.</param>
    public CountOption(string name, int otherwise, string description, int min = 0)
        : base(name)
    {
        Description = description;
        DefaultValueFactory = _ => otherwise;
        Validators.Add(result =>
        {
            if (result.Tokens.Count == 1 && int.TryParse(result.Tokens[0].Value, out var count) && count < min)
            {
                result.AddError($"{name} {count} is less than {min}");
            }
        });
    }
}
