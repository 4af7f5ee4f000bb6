using Wetware.Capnp.Dynamic;

namespace Wetware.Capnp.Text;

/// <summary>Reads values in the notation of the schema language. Use each instance once.</summary>
internal ref struct TextParser(string text, CodecBudget budget)
{
    /// <summary>
    /// The parser scans each list ahead to count its elements. This many scanned characters cost one step of the work budget. A character
    /// is scanned once for each list that encloses it.
    /// </summary>
    private const int StepCharacters = 16;

    private TextLexer _lexer = new(text);

    public void Struct(DynamicStructBuilder target, int depth)
    {
        if (depth > TextCodec.DepthMax)
        {
            throw new SchemaException("the text is nested too deeply");
        }

        // Shorthand: a bare value in place of a nested struct sets the struct's first field.
        if (depth > 0 && _lexer.Peek() != '(' && target.Schema.Fields is [{ Type.Kind: not TypeKind.Struct } first, ..])
        {
            Field(target, first, depth + 1);
            return;
        }

        _lexer.Expect('(');
        while (!_lexer.TryTake(')'))
        {
            var field = target.Schema.GetField(_lexer.Identifier());
            _lexer.Expect('=');
            Field(target, field, depth + 1);
            if (!_lexer.TryTake(','))
            {
                _lexer.Expect(')');
                break;
            }
        }
    }

    public void End() => _lexer.ExpectEnd();

    private void Field(DynamicStructBuilder target, FieldSchema field, int depth)
    {
        var type = target.TypeOf(field);
        if (type.Kind == TypeKind.Struct)
        {
            Struct(budget.InitStruct(target, field), depth);
        }
        else if (type.IsPointer)
        {
            Pointer(type, target.GetPointer(field), depth);
        }
        else
        {
            target.SetBits(field, Scalar(type));
        }
    }

    private void Pointer(TypeSchema type, PointerBuilder target, int depth)
    {
        switch (type.Kind)
        {
            case TypeKind.Text:
                target.SetText(budget.Bytes(_lexer.Quoted(), isText: true));
                break;
            case TypeKind.Data:
                target.SetData(budget.Bytes(_lexer.Bytes()));
                break;
            case TypeKind.List:
                List(type.Element!, target, depth + 1);
                break;
            default:
                throw new SchemaException($"a value of type {type.Kind} cannot be read from text");
        }
    }

    private void List(TypeSchema element, PointerBuilder target, int depth)
    {
        if (depth > TextCodec.DepthMax)
        {
            throw new SchemaException("the text is nested too deeply");
        }

        // Count the elements first, to make the list with the right size.
        _lexer.Expect('[');
        var start = _lexer;
        var count = _lexer.SkipElements();
        var end = _lexer;
        _lexer = start;
        budget.Steps((end.Position - start.Position) / StepCharacters);
        var list = budget.InitList(element, target, count);
        for (var i = 0; i < count; i++)
        {
            Element(list, i, depth);
            if (!_lexer.TryTake(','))
            {
                break;
            }
        }

        _lexer.Expect(']');
        if (_lexer.Position != end.Position)
        {
            throw new SchemaException("a list is malformed");
        }
    }

    private void Element(DynamicListBuilder list, int index, int depth)
    {
        if (list.Element.Kind == TypeKind.Struct)
        {
            Struct(list.GetStruct(index), depth);
        }
        else if (list.Element.IsPointer)
        {
            Pointer(list.Element, list.GetPointer(index), depth);
        }
        else
        {
            list.SetBits(index, Scalar(list.Element));
        }
    }

    private ulong Scalar(TypeSchema type)
    {
        if (type.Kind == TypeKind.Enum && _lexer.TryTake('('))
        {
            // An enum value that the schema does not name is printed as a number, so accept a number too.
            var number = ScalarText.Parse(_lexer.Word(), TypeKind.UInt16);
            _lexer.Expect(')');
            return number;
        }

        var word = _lexer.Word();
        switch (type.Kind)
        {
            case TypeKind.Void:
                return word == "void" ? 0UL : throw new SchemaException($"'{ScalarText.Short(word)}' is not void");
            case TypeKind.Bool:
                return word switch
                {
                    "true" => 1UL,
                    "false" => 0UL,
                    _ => throw new SchemaException($"'{ScalarText.Short(word)}' is neither true nor false"),
                };
            case TypeKind.Enum:
                return type.Enum.TryGetValue(word, out var value)
                    ? value
                    : throw new SchemaException($"{type.Enum} has no value '{ScalarText.Short(word)}'");
            default:
                return ScalarText.Parse(NumberLiteral.ToDecimal(word, type.Kind), type.Kind);
        }
    }
}
