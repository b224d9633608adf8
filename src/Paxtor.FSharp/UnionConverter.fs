namespace Paxtor.FSharp

open System
open System.Text.Json
open System.Text.Json.Serialization
open Microsoft.FSharp.Reflection

/// A case without fields is written as its name. A case with fields is an object with one property: the name, with the
/// fields in their order.
type internal UnionConverter<'Union>() =
    inherit JsonConverter<'Union>()

    let cases = FSharpType.GetUnionCases(typeof<'Union>, true)
    let tagOf = FSharpValue.PreComputeUnionTagReader(typeof<'Union>, true)
    let read = cases |> Array.map (fun case -> FSharpValue.PreComputeUnionReader(case, true))
    let make = cases |> Array.map (fun case -> FSharpValue.PreComputeUnionConstructor(case, true))
    let types = cases |> Array.map (fun case -> case.GetFields() |> Array.map _.PropertyType)

    let find (name: string) =
        match cases |> Array.tryFindIndex (fun case -> case.Name = name) with
        | Some index -> index
        | None -> raise (JsonException $"{typeof<'Union>} has no case {name}.")

    let expect expected actual =
        if expected <> actual then
            raise (JsonException $"Invalid JSON for a case of {typeof<'Union>}: expected {expected}, found {actual}.")

    override _.HandleNull = true

    override _.Write(writer, value, options) =
        let tag = tagOf (box value)
        let fields = read[tag](box value)

        if fields.Length = 0 then
            writer.WriteStringValue cases[tag].Name
        else
            writer.WriteStartObject()
            writer.WriteStartArray cases[tag].Name

            for i in 0 .. fields.Length - 1 do
                JsonSerializer.Serialize(writer, fields[i], types[tag][i], options)

            writer.WriteEndArray()
            writer.WriteEndObject()

    override _.Read(reader, _, options) =
        if reader.TokenType = JsonTokenType.String then
            let tag = find (reader.GetString())

            if types[tag].Length > 0 then
                raise (JsonException $"{cases[tag].Name} of {typeof<'Union>} is missing its fields.")

            make[tag] [||] :?> 'Union
        else
            expect JsonTokenType.StartObject reader.TokenType
            reader.Read() |> ignore
            expect JsonTokenType.PropertyName reader.TokenType
            let tag = find (reader.GetString())
            reader.Read() |> ignore
            expect JsonTokenType.StartArray reader.TokenType
            let fields = Array.zeroCreate<obj> types[tag].Length
            let mutable count = 0

            while reader.Read() && reader.TokenType <> JsonTokenType.EndArray do
                // A later version may have more.
                if count < fields.Length then
                    fields[count] <- JsonSerializer.Deserialize(&reader, types[tag][count], options)
                else
                    let name = $"{cases[tag].Name}[{count}]"
                    global.Paxtor.Serialization.UnreadMembers.Skip(&reader, typeof<'Union>, name)

                count <- count + 1

            if count < fields.Length then
                let name = $"{cases[tag].Name} of {typeof<'Union>}"
                raise (JsonException $"{name} has {fields.Length} fields, but the JSON has {count}.")

            reader.Read() |> ignore
            expect JsonTokenType.EndObject reader.TokenType
            make[tag] fields :?> 'Union

/// <summary>
/// A System.Text.Json converter for F# unions, except lists and options, which have built-in support.
/// </summary>
/// <remarks>
/// A case without fields is written as its name, and one with fields as <c>{"Deposit":[5]}</c>. When reading, extra
/// fields are ignored, but unknown cases and missing fields are rejected, also in saved states. So add a new case
/// instead of a field, and do not send it to old nodes during a rolling update.
/// </remarks>
[<Sealed>]
type UnionConverterFactory() =
    inherit JsonConverterFactory()

    static let own = [ typedefof<option<_>>; typedefof<voption<_>>; typedefof<list<_>> ]

    /// <inheritdoc/>
    override _.CanConvert typeToConvert =
        FSharpType.IsUnion(typeToConvert, true)
        && not (typeToConvert.IsGenericType && List.contains (typeToConvert.GetGenericTypeDefinition()) own)

    /// <inheritdoc/>
    override _.CreateConverter(typeToConvert, _) =
        Activator.CreateInstance(typedefof<UnionConverter<_>>.MakeGenericType typeToConvert) :?> JsonConverter
